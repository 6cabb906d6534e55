package io.cartwheel.server.config;

import io.cartwheel.cluster.ring.ClusterLimits;
import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.resp.acl.AclSettings;
import io.cartwheel.resp.acl.Passwords;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.OutputLimits;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.push.EventFilter;
import io.cartwheel.server.settings.ConfigFile;
import io.cartwheel.server.settings.LiveSettings;
import io.cartwheel.server.settings.SecuritySettings;
import io.cartwheel.server.settings.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values of the settings in a running node, which CONFIG shows, changes and saves. */
public final class NodeConfig implements ServerConfig {
  private final Settings settings;
  private final NodeSecurity security;
  private final Supplier<Keyspaces> keyspaces;
  private final Supplier<Defaults> defaults;
  private final @Nullable Path file;
  private final int clientLimit;
  private final Map<String, String> changed = new TreeMap<>();

  /** The unsaved changes of the node that this one has followed within its process. */
  private final Map<String, String> takenOver = new TreeMap<>();

  private final LiveNumbers numbers;

  private volatile AclSettings acl;
  private byte[] password;
  private boolean passwordChanged;
  private volatile int maxClients;
  private volatile boolean protectedMode;
  private volatile long idleTimeoutMillis;
  private volatile long clientsMaxMemoryBytes;
  private volatile long stallTimeoutMillis;
  private volatile OutputLimits outputLimits;
  private volatile EncodingLimits encodingLimits;
  private volatile EventFilter keyspaceEvents;
  private volatile String redisVersion;
  private volatile InheritedSettings inherited;
  private volatile Runnable afterSet = () -> {};
  private Consumer<ClusterLimits> onLimits = limits -> {};

  /** The events that CONFIG REWRITE has last saved; null if it has saved none. */
  private volatile @Nullable String savedEvents;

  /**
   * @param file where CONFIG REWRITE writes; null if the settings come from no file
   * @param clientLimit the most clients that the limit on open files allows
   * @param keyspaces the cluster's, which RING KEYSPACE changes
   * @param defaults the cluster's, which a new member learns only with its ring
   */
  public NodeConfig(
      Settings settings,
      @Nullable Path file,
      int clientLimit,
      NodeSecurity security,
      Supplier<Keyspaces> keyspaces,
      Supplier<Defaults> defaults) {
    this.defaults = defaults;
    this.keyspaces = keyspaces;
    this.security = security;
    this.clientLimit = clientLimit;
    this.settings = settings;
    this.file = file;
    numbers = new LiveNumbers(settings);
    encodingLimits = EncodingLimits.of(numbers::get);
    inherited = new InheritedSettings(settings);
    password = settings.text("requirepass").getBytes(StandardCharsets.UTF_8);
    acl = aclSettings();
    maxClients = Math.min(settings.number("maxclients"), clientLimit);
    protectedMode = settings.yes("protected-mode");
    idleTimeoutMillis = settings.number("timeout") * 1000L;
    clientsMaxMemoryBytes = settings.bytes("clients.max-memory");
    stallTimeoutMillis = settings.number("clients.stall-timeout");
    keyspaceEvents = new EventFilter(settings.text("notify-keyspace-events"));
    redisVersion = settings.text("resp.redis-version");
    outputLimits = OutputLimits.DEFAULT.with(settings.text("client-output-buffer-limit"));
  }

  @Override
  public synchronized Map<String, String> all() {
    Keyspaces present = keyspaces.get();
    Map<String, String> all = new TreeMap<>(settings.shown(present));
    Settings.SCOPES.forEach(name -> all.put(name, settings.scope(name, defaults.get())));
    all.putAll(ConfigNames.BY_NATURE);
    all.put("appendfsync", appendFsync(present));
    all.put("bind", all.getOrDefault("resp.bind", "").replace(',', ' '));
    all.put("dir", settings.text("node.data-dir"));
    all.put("masteruser", "");
    all.put("maxclients", Integer.toString(maxClients));
    all.put("port", Integer.toString(settings.number("resp.port")));
    all.putAll(inherited.texts());
    changed.forEach(all::put);
    ConfigNames.NUMBERS.forEach(name -> all.put(name, Long.toString(numbers.get(name))));
    all.put("client-output-buffer-limit", outputLimits.toString());
    all.put("clients.max-memory", Long.toString(clientsMaxMemoryBytes));
    all.put("clients.stall-timeout", stallTimeoutMillis + "ms");
    ConfigNames.ALIASES.forEach((alias, name) -> all.put(alias, all.get(name)));
    all.put("notify-keyspace-events", keyspaceEvents.toString());
    all.putAll(security.settings().changes());
    ConfigNames.SECRET.forEach(all::remove);
    return all;
  }

  @Override
  public boolean knows(String name) {
    return ConfigNames.SECRET.contains(name) || isSlowToSet(name) || all().containsKey(name);
  }

  @Override
  public @Nullable String immutable(String name, String value) {
    if (ConfigNames.isMutable(name)) {
      return null;
    }
    // Secrets are not shown, so the reply never confirms a guess.
    String shown = all().get(name);
    return shown != null && ConfigNames.isSame(name, value, shown)
        ? null
        : ConfigNames.refusal(name);
  }

  @Override
  public boolean isSlowToSet(String name) {
    return ConfigNames.isSlowToSet(name);
  }

  /** Takes no lock while it waits for files and peers, because the loops need it for CONFIG GET. */
  @Override
  public @Nullable Refusal set(Map<String, String> values) {
    ConfigChange change = new ConfigChange(clientLimit);
    Refusal refusal = change.add(values);
    if (refusal != null) {
      return refusal;
    }
    Map<String, String> ofSecurity = change.ofSecurity;
    boolean locksOut = values.containsKey(SecuritySettings.LOCK_OUT);
    if (locksOut && ofSecurity.isEmpty()) {
      return new Refusal(SecuritySettings.LOCK_OUT, "give it together with cluster.old-secret");
    }
    String problem = ofSecurity.isEmpty() ? null : security.change(ofSecurity, locksOut);
    if (problem != null) {
      return new Refusal(ofSecurity.keySet().iterator().next(), problem);
    }
    if (values.containsKey(SavedSecret.CONFIRMATION)) {
      security.savedSecret().confirm();
    }
    synchronized (this) {
      changed.putAll(change.plain);
      ConfigNames.SECRET.forEach(changed::remove);
      apply(change.plain);
    }
    afterSet.run();
    return null;
  }

  @Override
  public void afterSet(Runnable task) {
    afterSet = task;
  }

  @Override
  public SortedMap<String, String> inheritable() {
    SortedMap<String, String> values = new TreeMap<>(all());
    values.keySet().retainAll(LiveSettings.INHERITED);
    return values;
  }

  /** Sets who applies a gateway's inherited limits behind the front end. */
  public synchronized void onInheritedLimits(Consumer<ClusterLimits> listener) {
    onLimits = listener;
  }

  @Override
  public synchronized void inherit(List<Map<String, String>> members) {
    InheritedSettings next = inherited.from(members, Runtime.getRuntime().maxMemory());
    onLimits.accept(next.limits());
    Map<String, String> news = new TreeMap<>(next.texts());
    news.entrySet().removeAll(inherited.texts().entrySet());
    news.keySet().removeAll(changed.keySet());
    inherited = next;
    apply(news);
  }

  private void apply(Map<String, String> plain) {
    plain.forEach(this::apply);
    acl = aclSettings();
    encodingLimits = EncodingLimits.of(numbers::get);
  }

  private void apply(String name, String value) {
    switch (name) {
      case "requirepass" -> {
        password = value.getBytes(StandardCharsets.ISO_8859_1);
        passwordChanged = true;
      }
      case "notify-keyspace-events" -> keyspaceEvents = new EventFilter(value);
      case "resp.redis-version" -> redisVersion = value;
      case "maxclients" -> maxClients = Integer.parseInt(value);
      case "protected-mode" -> protectedMode = value.equals("yes");
      case "timeout" -> idleTimeoutMillis = Long.parseLong(value) * 1000L;
      case "clients.max-memory" -> clientsMaxMemoryBytes = ConfigNames.parseNumber(name, value);
      case "clients.stall-timeout" -> stallTimeoutMillis = ConfigNames.parseNumber(name, value);
      case "client-output-buffer-limit" -> outputLimits = outputLimits.with(value);
      default -> {
        if (ConfigNames.NUMBERS.contains(name)) {
          numbers.set(name, ConfigNames.parseNumber(name, value));
        }
      }
    }
  }

  @Override
  public AclSettings acl() {
    return acl;
  }

  private AclSettings aclSettings() {
    byte[] recovery = settings.text("acl-recovery-password").getBytes(StandardCharsets.UTF_8);
    String aclFile = settings.text("aclfile");
    return new AclSettings(
        password.length == 0 ? Passwords.ANY : Passwords.of(password),
        recovery.length == 0 ? Passwords.NONE : Passwords.of(recovery),
        ServicePasswords.of(settings, security.settings()),
        changed
            .getOrDefault("acl-pubsub-default", inherited.text("acl-pubsub-default"))
            .equals("allchannels"),
        (int) numbers.get("acllog-max-len"),
        aclFile.isEmpty() ? null : Path.of(aclFile));
  }

  @Override
  public long maxValueSizeBytes() {
    return inherited.limits().maxValueBytes();
  }

  @Override
  public long protoMaxBulkLenBytes() {
    return numbers.protoMaxBulkLenBytes();
  }

  @Override
  public int databases() {
    return inherited.databases();
  }

  @Override
  public long scriptTimeLimitMillis() {
    return numbers.get("busy-reply-threshold");
  }

  @Override
  public long transactionMaxBytes() {
    return settings.bytes("transaction.max-memory");
  }

  @Override
  public int maxClients() {
    return maxClients;
  }

  @Override
  public long clientsMaxMemoryBytes() {
    return clientsMaxMemoryBytes;
  }

  @Override
  public long stallTimeoutMillis() {
    return stallTimeoutMillis;
  }

  @Override
  public OutputLimits outputLimits() {
    return outputLimits;
  }

  @Override
  public EncodingLimits encodingLimits() {
    return encodingLimits;
  }

  @Override
  public EventFilter keyspaceEvents() {
    return keyspaceEvents;
  }

  @Override
  public String redisVersion() {
    return redisVersion;
  }

  @Override
  public boolean isPubSubClusterWide() {
    return settings.scope(Settings.PUBSUB_SCOPE, defaults.get()).equals("cluster");
  }

  @Override
  public boolean isClientListClusterWide() {
    return settings.scope(Settings.CLIENT_LIST_SCOPE, defaults.get()).equals("cluster");
  }

  @Override
  public boolean protectedMode() {
    return protectedMode;
  }

  @Override
  public long slowLogMicros() {
    return numbers.slowLogMicros();
  }

  @Override
  public long trackingTableMaxKeys() {
    return numbers.get("tracking-table-max-keys");
  }

  /** How many bytes per second the node may fetch in transfers; 0 for no limit. */
  public long transferMaxRate() {
    return numbers.get("transfer.max-rate");
  }

  @Override
  public int slowLogLength() {
    return (int) numbers.get("slowlog-max-len");
  }

  @Override
  public long latencyThresholdMillis() {
    return numbers.latencyThresholdMillis();
  }

  @Override
  public int keepAliveSeconds() {
    return (int) numbers.get("tcp-keepalive");
  }

  @Override
  public long queryBufferLimitBytes() {
    return numbers.queryBufferLimitBytes();
  }

  @Override
  public synchronized @Nullable String rewrite() {
    if (file == null) {
      return "The server is running without a config file";
    }
    if (passwordChanged
        && !Arrays.equals(
            new String(password, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8),
            password)) {
      return "Rewriting config file: requirepass is not UTF-8, which the file is";
    }
    Map<String, String> kept = unsaved();
    try {
      ConfigFile.rewrite(file, kept);
      // Saved once, so that no later call replaces a newer password that has been installed.
      passwordChanged = false;
      takenOver.remove("requirepass");
      savedEvents = kept.get(InheritedSettings.EVENTS);
      security.savedSecret().refresh();
      return null;
    } catch (IOException e) {
      return "Rewriting config file: " + e.getMessage();
    }
  }

  /** The settings with what CONFIG SET has changed, for a successor within this process. */
  public synchronized Settings present() {
    return settings
        .with(unsaved())
        .with("requirepass", new String(password, StandardCharsets.UTF_8));
  }

  /** What CONFIG REWRITE would write. */
  public synchronized Map<String, String> unsaved() {
    Map<String, String> kept = new TreeMap<>(takenOver);
    kept.putAll(changed);
    kept.keySet()
        .removeIf(name -> !LiveSettings.ALL.contains(name) && !takenOver.containsKey(name));
    kept.putAll(security.settings().changes());
    kept.computeIfPresent("client-output-buffer-limit", (name, value) -> outputLimits.toString());
    if (passwordChanged) {
      kept.put("requirepass", new String(password, StandardCharsets.UTF_8));
    }
    return kept;
  }

  /** These changes are in the settings already, but not in their file. */
  public synchronized void takeOver(Map<String, String> unsaved) {
    takenOver.putAll(unsaved);
  }

  @Override
  public boolean hasUnsavedEvents() {
    String atNextStart =
        Objects.requireNonNullElse(savedEvents, inherited.text(InheritedSettings.EVENTS));
    return !new EventFilter(atNextStart).covers(keyspaceEvents);
  }

  @Override
  public List<String> overridden() {
    return settings.overridden().stream().filter(ConfigNames::isMutable).sorted().toList();
  }

  @Override
  public boolean hasUnsavedSecret() {
    return security.savedSecret().isUnsaved();
  }

  @Override
  public boolean acceptsPeersWithoutSecret() {
    return security.settings().secrets().contains("");
  }

  @Override
  public Map<String, String> setupFields() {
    return security.infoFields();
  }

  @Override
  public long idleTimeoutMillis() {
    return idleTimeoutMillis;
  }

  private static String appendFsync(Keyspaces keyspaces) {
    Keyspace.Fsync fsync = keyspaces.of(Key.EMPTY).fsync();
    return fsync == Keyspace.Fsync.ONE ? "always" : fsync.name().toLowerCase(Locale.ROOT);
  }
}
