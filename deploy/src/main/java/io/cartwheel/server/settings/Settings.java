package io.cartwheel.server.settings;

import com.typesafe.config.ConfigUtil;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.SharedSettings;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The settings of a node, checked one by one and together. Immutable. */
public final class Settings {
  private final Map<String, Object> values = new HashMap<>();
  private final Map<String, String> texts;
  private final Set<String> overridden;
  private final EngineChoice engines;
  private final Keyspaces keyspaces;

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
    for (Setting setting : SettingTable.ALL) {
      values.put(setting.name(), setting.parse(setting.defaultText()));
    }
    Map<String, Map<String, String>> byKeyspace = new TreeMap<>();
    byKeyspace.put(KeyspaceTexts.DEFAULT, new TreeMap<>());
    Map<List<String>, Map<String, String>> ofDatabases = new HashMap<>();
    Map<String, String> engineSettings = new TreeMap<>();
    for (Map.Entry<String, String> entry : texts.entrySet()) {
      List<String> path = ConfigUtil.splitPath(entry.getKey());
      Setting setting = find(SettingTable.ALL, entry.getKey());
      if (setting != null) {
        values.put(setting.name(), setting.parse(entry.getValue()));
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
    keyspaces = KeyspaceTexts.parse(byKeyspace, ofDatabases, number("databases"));
    SettingConstraints.check(this);
  }

  /** The same settings but for one. */
  public Settings with(String name, String text) {
    Map<String, String> changed = new TreeMap<>(texts);
    changed.put(name, text);
    return new Settings(changed, overridden);
  }

  /** The paths that a variable or an option has given, which win over the file. */
  public Set<String> overridden() {
    return overridden;
  }

  public String text(String name) {
    return (String) Setting.value(values, name);
  }

  public int number(String name) {
    return Math.toIntExact((Long) Setting.value(values, name));
  }

  public List<?> list(String name) {
    return (List<?>) Setting.value(values, name);
  }

  public long bytes(String name) {
    return (Long) Setting.value(values, name);
  }

  long millis(String name) {
    return (Long) Setting.value(values, name);
  }

  /** The parsed value as text, without a unit; empty for a number that is not set. */
  String valueText(String name) {
    Object value = values.get(name);
    return value instanceof List<?> items
        ? String.join(",", items.stream().map(String::valueOf).toList())
        : value == null ? "" : value.toString();
  }

  public Reserve minFreeDisk() {
    return (Reserve) Setting.value(values, "node.min-free-disk");
  }

  public boolean yes(String name) {
    return text(name).equals("yes");
  }

  public Keyspaces keyspaces() {
    return keyspaces;
  }

  public EngineChoice engines() {
    return engines;
  }

  /** The port for clients from which the other ports and the node's name follow by default. */
  public int mainPort() {
    return hasPlainPort() ? number("resp.port") : number("tls-port");
  }

  boolean hasPlainPort() {
    return number("resp.port") != 0;
  }

  /** The TLS port for clients of Redis Cluster; 0 if they have none of their own. */
  public int tlsClusterPort() {
    return portBeside("tls-port", "tls-cluster-port");
  }

  private int portBeside(String main, String name) {
    if (number(main) == 0) {
      return 0;
    }
    return isSet(name) ? number(name) : number(main) + 1_000;
  }

  /** Without a plain port, {@code resp.announce} and {@code resp.cluster-announce} mean TLS. */
  public Member.TlsAddresses tlsAnnounce() {
    if (number("tls-port") == 0) {
      return Member.TlsAddresses.NONE;
    }
    String resp =
        announceBeside("tls-announce", respAnnounce(), hasPlainPort() ? number("tls-port") : 0);
    boolean isInherited = !hasPlainPort() && text("tls-cluster-announce").isEmpty();
    return new Member.TlsAddresses(
        resp,
        announceBeside(
            isInherited ? "resp.cluster-announce" : "tls-cluster-announce",
            resp,
            tlsClusterPort()));
  }

  /** The setting; if it is empty, the host of another address with this port, or its own for 0. */
  public String announceBeside(String name, String other, int port) {
    if (!text(name).isEmpty()) {
      return text(name);
    }
    return port == 0 ? other : other.substring(0, other.lastIndexOf(':') + 1) + port;
  }

  public boolean isGateway() {
    return text(GatewaySettings.ROLE).equals(GatewaySettings.GATEWAY);
  }

  /** 0 at a gateway, which listens for no peer. */
  public int peerPort() {
    if (isGateway()) {
      return 0;
    }
    int port = number("peer.port");
    return port != 0 ? port : mainPort() + 10_000;
  }

  /** Whether only this machine can reach the peer port. */
  public boolean peersAreLocal() {
    return bind("peer").stream().allMatch(BindAddress::isLoopback);
  }

  public String respAnnounce() {
    return announce("resp", mainPort());
  }

  public String peerAnnounce() {
    String address = announce("peer", peerPort());
    return isGateway() ? address.substring(0, address.lastIndexOf(':') + 1) + 0 : address;
  }

  /** The port for clients of Redis Cluster; 0 if they have none of their own. */
  public int clusterPort() {
    return portBeside("resp.port", "resp.cluster-port");
  }

  /** What clients of Redis Cluster are told. */
  public String clusterAnnounce() {
    return hasPlainPort()
        ? announceBeside("resp.cluster-announce", respAnnounce(), clusterPort())
        : tlsAnnounce().cluster();
  }

  /** Whether a file, a variable or an option names the setting, if only with its default. */
  public boolean isGiven(String name) {
    return texts.containsKey(name);
  }

  /** Whether a number that may be left empty has a value. */
  public boolean isSet(String name) {
    return values.get(name) != null;
  }

  /** The port for HTTP; 0 for none, also where the default is out of range or otherwise in use. */
  public int httpPort() {
    if (isSet("http.port")) {
      return number("http.port");
    }
    int port = mainPort() + 2_000;
    boolean isOwn =
        List.of(
                peerPort(),
                clusterPort(),
                number("sentinel.port"),
                number("site.port"),
                number("tls-port"),
                tlsClusterPort())
            .contains(port);
    return port > 65535 || isOwn ? 0 : port;
  }

  /** The settings for one start, at which a gateway gets a new name. */
  public Settings forStart() {
    return isGateway() ? with("node.name", GatewaySettings.uniqueName(text("node.name"))) : this;
  }

  public String nodeName() {
    return text("node.name").isEmpty() ? respAnnounce() : text("node.name");
  }

  public int loops() {
    int loops = number("node.loops");
    return loops != 0 ? loops : Runtime.getRuntime().availableProcessors();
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
    return NodeSettingsMapper.map(this, waitingBytes, security);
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
    return shown(keyspaces);
  }

  /**
   * What CONFIG GET shows: every setting but secrets, under its own name.
   *
   * @param present the cluster's keyspaces, which need not be those of these settings
   */
  public Map<String, String> shown(Keyspaces present) {
    return ShownSettings.of(this, present);
  }

  String announce(String side, int port) {
    String announce = text(side + ".announce");
    return announce.isEmpty() ? new Address(announced(side).host(), port).toString() : announce;
  }

  /** What others are told if nothing else is set: the first address that is not optional. */
  BindAddress announced(String side) {
    List<BindAddress> all = bind(side);
    return all.stream().filter(address -> !address.isOptional()).findFirst().orElse(all.get(0));
  }

  List<BindAddress> bind(String side) {
    return list(side + ".bind").stream().map(BindAddress.class::cast).toList();
  }

  /**
   * Where a side, {@code resp} or {@code peer}, listens; asks the machine what it has.
   *
   * @throws UserError if it has none of the addresses
   */
  public List<String> hosts(String side) {
    List<String> hosts = BindAddress.hosts(bind(side));
    if (hosts.isEmpty()) {
      throw wrong(side + ".bind", "at least one address that this machine has");
    }
    return hosts;
  }

  public UserError wrong(String name, String allowed) {
    String value = Setting.withoutCredentials(valueText(name));
    return UserError.usage(
        "setting cartwheel." + name + " is '" + value + "'; allowed: " + allowed);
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
