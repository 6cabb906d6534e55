package io.cartwheel.server.settings;

import com.typesafe.config.ConfigUtil;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.SharedSettings;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.server.support.UserError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The settings of a node, checked one by one and together. Immutable. */
public final class Settings extends SettingValues {
  public static final String PUBSUB_SCOPE = "resp.pubsub-scope";
  public static final String CLIENT_LIST_SCOPE = "resp.client-list-scope";

  /** The settings beside those of keyspaces whose defaults are the cluster's. */
  public static final List<String> SCOPES = List.of(PUBSUB_SCOPE, CLIENT_LIST_SCOPE);

  private final Map<String, String> texts;
  private final Set<String> overridden;
  private final EngineChoice engines;
  private final FileKeyspaces keyspaces;

  /**
   * Reads texts by path, as {@link SettingSources#texts} gives them.
   *
   * @throws UserError naming the first setting that is unknown or wrong, its value, and what is
   *     allowed
   */
  public Settings(Map<String, String> given) {
    this(given, Set.of());
  }

  Settings(Map<String, String> given, Set<String> overridden) {
    this.overridden = Set.copyOf(overridden);
    this.texts = GatewaySettings.adapt(given);
    Map<String, Map<String, String>> byKeyspace = new TreeMap<>();
    byKeyspace.put(KeyspaceTexts.DEFAULT, new TreeMap<>());
    Map<List<String>, Map<String, String>> ofDatabases = new HashMap<>();
    Map<String, String> engineSettings = new TreeMap<>();
    for (Map.Entry<String, String> entry : texts.entrySet()) {
      List<String> path = ConfigUtil.splitPath(entry.getKey());
      Setting setting = find(SettingTable.ALL, entry.getKey());
      if (setting != null) {
        parse(setting, entry.getValue());
      } else if (path.size() == 3
          && path.get(0).equals("keyspaces")
          && find(SettingTable.KEYSPACE, path.get(2)) != null) {
        byKeyspace
            .computeIfAbsent(path.get(1), prefix -> new TreeMap<>())
            .put(path.get(2), entry.getValue());
      } else if (KeyspaceTexts.isOfOneDatabase(path)) {
        ofDatabases
            .computeIfAbsent(path.subList(1, 3), scoped -> new TreeMap<>())
            .put(path.get(3), entry.getValue());
      } else if (path.size() == 3 && path.get(0).equals("storage")) {
        engineSettings.put(path.get(1) + "." + path.get(2), entry.getValue());
      } else {
        throw unknown(entry.getKey(), path);
      }
    }
    engines =
        new EngineChoice(text("storage.engine"), KeyspaceTexts.engines(byKeyspace), engineSettings);
    keyspaces =
        new FileKeyspaces(
            new KeyspaceTexts(Defaults.SAFE).parse(byKeyspace, ofDatabases, number("databases")),
            new KeyspaceTexts(Defaults.EVENTUAL)
                .parse(byKeyspace, ofDatabases, number("databases")));
    SettingConstraints.check(this, keyspaces());
  }

  /** The same settings but for one. */
  public Settings with(String name, String text) {
    return with(Map.of(name, text));
  }

  /** The same settings but for these. */
  public Settings with(Map<String, String> others) {
    Map<String, String> changed = new TreeMap<>(texts);
    changed.putAll(others);
    return new Settings(changed, overridden);
  }

  /** The paths that a variable or an option has given, which win over the file. */
  public Set<String> overridden() {
    return overridden;
  }

  /** The keyspaces as they would be in a new cluster. */
  public Keyspaces keyspaces() {
    return keyspaces.withSafeDefaults();
  }

  public FileKeyspaces fileKeyspaces() {
    return keyspaces;
  }

  /** The value of one of the {@link #SCOPES} in a cluster with these defaults. */
  public String scope(String name, Defaults defaults) {
    return isGiven(name) || defaults == Defaults.SAFE ? text(name) : "node";
  }

  public EngineChoice engines() {
    return engines;
  }

  /** Whether a file, a variable or an option names the setting, if only with its default. */
  public boolean isGiven(String name) {
    return texts.containsKey(name);
  }

  /** The settings for one start, at which a gateway gets a new name. */
  public Settings forStart() {
    return isGateway() ? with("node.name", GatewaySettings.uniqueName(text("node.name"))) : this;
  }

  /** The name of the gateway that takes the place of this member. */
  public String nameAsGateway() {
    return GatewaySettings.uniqueName(nodeName());
  }

  /**
   * The caches fill slowly: a heap that is too small for them would show only under load.
   *
   * @throws UserError if versions were given more than the heap can spare
   */
  public void checkFits(long heapBytes) {
    long spareBytes = Math.max(0, heapBytes / 2 - bytes("row-cache-size"));
    if (bytes("version-cache-size") > spareBytes) {
      throw wrong(
          "version-cache-size",
          "up to "
              + spareBytes
              + " bytes, half of the heap less row-cache-size; a larger heap is"
              + " set by CARTWHEEL_JAVA_OPTS, as -Xmx4g");
    }
  }

  /**
   * How much peers and writes may make the node keep: three eighths of the heap. What versions get
   * is taken from that, down to one eighth, so that a larger version cache does not raise the sum
   * of the budgets.
   */
  public long waitingBytes(long heapBytes) {
    long eighth = heapBytes / 8;
    return Math.max(eighth, 3 * eighth - bytes("version-cache-size"));
  }

  /**
   * @param waitingBytes how much peers and writes may make the node keep on its heap
   */
  public NodeSettings toNodeSettings(long waitingBytes, PeerSecurity security) {
    return NodeSettingsMapper.map(this, keyspaces, waitingBytes, security);
  }

  /** What the node tells its peers. Taken from {@link #shown}, which has no secrets. */
  public SharedSettings shared(boolean isDurable) {
    TreeMap<String, String> clusterWide = new TreeMap<>(shown());
    clusterWide.keySet().retainAll(SettingTable.clusterWideNames());
    if (isGateway()) {
      // An inherited setting cannot differ.
      clusterWide.keySet().removeIf(name -> !isGiven(name));
    }
    return new SharedSettings(text("storage.engine"), isDurable, clusterWide);
  }

  public Map<String, String> shown() {
    return shown(keyspaces());
  }

  /**
   * What CONFIG GET shows: every setting but secrets, under its own name.
   *
   * @param present the cluster's keyspaces, which need not be those of these settings
   */
  public Map<String, String> shown(Keyspaces present) {
    return ShownSettings.of(this, present, engines);
  }

  /** The value is not shown: a misspelled name does not tell whether it is a password. */
  private static UserError unknown(String path, List<String> parts) {
    List<String> similar =
        parts.get(0).equals("keyspaces")
            ? SettingTable.KEYSPACE.stream()
                .map(s -> "cartwheel.keyspaces.\"prefix\"." + s.name())
                .toList()
            : SettingTable.similar(path);
    return UserError.usage(
        "unknown setting cartwheel."
            + Setting.firstWord(path)
            + "; "
            + (similar.isEmpty()
                ? "all settings are listed in docs/reference/settings.md"
                : "allowed: " + String.join(", ", similar)));
  }

  private static @Nullable Setting find(List<Setting> table, String name) {
    for (Setting setting : table) {
      if (setting.name().equals(name)) {
        return setting;
      }
    }
    return null;
  }
}
