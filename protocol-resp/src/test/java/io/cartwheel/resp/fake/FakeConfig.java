package io.cartwheel.resp.fake;

import io.cartwheel.cluster.message.Refusal;
import io.cartwheel.resp.acl.AclSettings;
import io.cartwheel.resp.acl.Passwords;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.OutputLimits;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.push.EventFilter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Settings that a test changes as it goes. */
public class FakeConfig implements ServerConfig {
  /** The only setting that CONFIG SET can change here. */
  private static final String EVENTS = "notify-keyspace-events";

  public volatile EventFilter keyspaceEvents = new EventFilter("");
  public volatile long scriptTimeLimitMillis = 5_000;
  public volatile long transactionMaxBytes = 100 << 20;
  public volatile String password;
  public volatile String recoveryPassword;
  public volatile Path aclFile;
  public volatile long maxValueSizeBytes = 1 << 20;
  public volatile long protoMaxBulkLenBytes = 4 << 20;
  public volatile int maxClients = 100;
  public volatile long clientsMaxMemoryBytes = 128 << 20;
  public volatile long stallTimeoutMillis = 60_000;
  public volatile OutputLimits outputLimits = OutputLimits.DEFAULT;
  public volatile EncodingLimits encodingLimits = EncodingLimits.DEFAULT;
  public volatile boolean protectedMode = true;
  public volatile boolean isPubSubClusterWide;
  public volatile String redisVersion = ServerFacts.DEFAULT_REDIS_VERSION;
  public volatile boolean isClientListClusterWide;
  public volatile long idleTimeoutMillis;
  public volatile long trackingTableMaxKeys = 1_000_000;
  public volatile long slowLogMicros = 10_000;
  public volatile int slowLogLength = 128;
  public volatile long latencyThresholdMillis;
  public volatile int keepAliveSeconds = 300;
  public volatile long queryBufferLimitBytes = 1 << 30;

  /** What a gateway was last offered. It has no effect here. */
  public volatile List<String> eventsOfMembers = List.of();

  /** Further settings that CONFIG GET shows. They have no effect here. */
  public volatile Map<String, String> shown = Map.of();

  private volatile Runnable afterSet = () -> {};

  @Override
  public boolean hasUnsavedSecret() {
    return false;
  }

  @Override
  public boolean acceptsPeersWithoutSecret() {
    return false;
  }

  @Override
  public Map<String, String> all() {
    Map<String, String> all = new TreeMap<>(shown);
    all.put("maxclients", Integer.toString(maxClients));
    return all;
  }

  @Override
  public boolean knows(String name) {
    return name.equals(EVENTS) || all().containsKey(name);
  }

  @Override
  public String immutable(String name, String value) {
    return name.equals(EVENTS) ? null : "nothing may be set";
  }

  @Override
  public Refusal set(Map<String, String> values) {
    if (!values.keySet().equals(Set.of(EVENTS))) {
      throw new UnsupportedOperationException("settings are tried on a real node");
    }
    keyspaceEvents = new EventFilter(values.get(EVENTS));
    afterSet.run();
    return null;
  }

  @Override
  public void afterSet(Runnable task) {
    afterSet = task;
  }

  @Override
  public SortedMap<String, String> inheritable() {
    return new TreeMap<>(Map.of(EVENTS, keyspaceEvents.toString()));
  }

  @Override
  public void inherit(List<Map<String, String>> members) {
    eventsOfMembers = members.stream().map(one -> one.getOrDefault(EVENTS, "")).toList();
  }

  @Override
  public List<String> overridden() {
    return List.of();
  }

  @Override
  public boolean hasUnsavedEvents() {
    return false;
  }

  @Override
  public AclSettings acl() {
    return new AclSettings(
        password == null ? Passwords.ANY : passwordsOf(password),
        recoveryPassword == null ? Passwords.NONE : passwordsOf(recoveryPassword),
        Map.of(),
        false,
        128,
        aclFile);
  }

  private static Passwords passwordsOf(String text) {
    return Passwords.of(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public long maxValueSizeBytes() {
    return maxValueSizeBytes;
  }

  @Override
  public long protoMaxBulkLenBytes() {
    return protoMaxBulkLenBytes;
  }

  @Override
  public int databases() {
    return 16;
  }

  @Override
  public long scriptTimeLimitMillis() {
    return scriptTimeLimitMillis;
  }

  @Override
  public long transactionMaxBytes() {
    return transactionMaxBytes;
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
  public String redisVersion() {
    return redisVersion;
  }

  @Override
  public boolean isPubSubClusterWide() {
    return isPubSubClusterWide;
  }

  @Override
  public boolean isClientListClusterWide() {
    return isClientListClusterWide;
  }

  @Override
  public boolean protectedMode() {
    return protectedMode;
  }

  @Override
  public long slowLogMicros() {
    return slowLogMicros;
  }

  @Override
  public long trackingTableMaxKeys() {
    return trackingTableMaxKeys;
  }

  @Override
  public int slowLogLength() {
    return slowLogLength;
  }

  @Override
  public long latencyThresholdMillis() {
    return latencyThresholdMillis;
  }

  @Override
  public int keepAliveSeconds() {
    return keepAliveSeconds;
  }

  @Override
  public long queryBufferLimitBytes() {
    return queryBufferLimitBytes;
  }

  @Override
  public String rewrite() {
    return "The server is running without a config file";
  }

  @Override
  public long idleTimeoutMillis() {
    return idleTimeoutMillis;
  }

  @Override
  public EventFilter keyspaceEvents() {
    return keyspaceEvents;
  }

  @Override
  public boolean isSlowToSet(String name) {
    return false;
  }

  @Override
  public Map<String, String> setupFields() {
    return Map.of();
  }
}
