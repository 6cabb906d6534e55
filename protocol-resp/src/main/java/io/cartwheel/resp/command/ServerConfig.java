package io.cartwheel.resp.command;

import io.cartwheel.resp.acl.AclSettings;
import io.cartwheel.resp.protocol.RespLimits;
import io.cartwheel.resp.push.EventFilter;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings as CONFIG GET and CONFIG SET see them, under Redis's names and ours; never a secret.
 * Safe for use by all threads; what may be set takes effect at once.
 */
public interface ServerConfig {
  /** Name to value, in order of names. */
  Map<String, String> all();

  /** Whether there is a setting of this name, in lower case; {@link #all} may not show it. */
  boolean knows(String name);

  /** Whether {@link #set} waits for files or peers with this setting, which a loop must not. */
  boolean isSlowToSet(String name);

  /**
   * Why a known setting cannot be given this value while the node runs; null if it can, or if it
   * always has this value.
   *
   * @return one line without an error code
   */
  @Nullable String immutable(String name, String value);

  /**
   * Changes settings of this node until it stops, all of them or none. The caller has checked that
   * they are known, and not immutable. A value has one char for each byte.
   *
   * @return null, or which value is wrong
   */
  @Nullable Refusal set(Map<String, String> values);

  /**
   * @param name of the setting
   * @param reason one line without an error code
   */
  record Refusal(String name, String reason) {}

  /** Sets the task that runs after each {@link #set}, on its thread. */
  void afterSet(Runnable task);

  /** The present values of those live settings that gateways inherit. */
  SortedMap<String, String> inheritable();

  /** Takes from the members' settings those that this gateway has not set itself. */
  void inherit(List<Map<String, String>> members);

  /** The settings that concern users. */
  AclSettings acl();

  /** The longest word of a command; a longer one is refused with an error. */
  long maxValueSizeBytes();

  /** The longest word that is read at all; a client that announces more is disconnected. */
  long protoMaxBulkLenBytes();

  /** How long a command may make a string: as long as a client could have sent it. */
  default long maxStringBytes() {
    return Math.min(maxValueSizeBytes(), protoMaxBulkLenBytes());
  }

  /** How much a client may send in one command. */
  default RespLimits wordLimits() {
    return RespLimits.of(
        maxValueSizeBytes(), this::protoMaxBulkLenBytes, clientsMaxMemoryBytes() / 2);
  }

  /** How much processor time a script may use; 0 for no limit. */
  long scriptTimeLimitMillis();

  /** How much memory a transaction may take for its keys, and a script for its values. */
  long transactionMaxBytes();

  int maxClients();

  /** How many databases clients can select. */
  int databases();

  /** How much of this node's memory all clients together may take. */
  long clientsMaxMemoryBytes();

  /** A client that takes none of its replies for this long is disconnected. */
  long stallTimeoutMillis();

  /** How much may wait for a client that does not read. */
  OutputLimits outputLimits();

  /** They travel with the commands of this node's clients. */
  EncodingLimits encodingLimits();

  /** Which keyspace notifications the subscribers at this node get. */
  EventFilter keyspaceEvents();

  /** The version of Redis that clients are told, as three numbers. */
  String redisVersion();

  /** Whether PUBSUB reports on all members and gateways, and not only on this node. */
  boolean isPubSubClusterWide();

  /** Whether CLIENT LIST does so too. Fixed at the start, because the clients' IDs depend on it. */
  boolean isClientListClusterWide();

  /** Whether clients from other machines are refused while no password is set. */
  boolean protectedMode();

  /** SLOWLOG keeps commands that took at least so many microseconds; negative for none. */
  long slowLogMicros();

  /** How many commands SLOWLOG keeps. */
  int slowLogLength();

  /** How many keys this node tracks for the caches of its clients; 0 for no limit. */
  long trackingTableMaxKeys();

  /** LATENCY tells of commands that took at least so many milliseconds; 0 for none. */
  long latencyThresholdMillis();

  /** A silent client is probed after this long; 0 for never. */
  int keepAliveSeconds();

  /** A client that has sent more than this, and it is not carried out yet, is disconnected. */
  long queryBufferLimitBytes();

  /**
   * Writes what {@link #set} has changed to the file with the settings. Waits for the disk.
   *
   * @return null, or why not, in one line without an error code
   */
  @Nullable String rewrite();

  /** Whether a restart would turn off keyspace events that CONFIG SET has turned on. */
  boolean hasUnsavedEvents();

  /** The live settings that the next start takes from elsewhere than the rewritten file. */
  List<String> overridden();

  /** Whether a restart would undo a change of {@code cluster.secret}. */
  boolean hasUnsavedSecret();

  /** Whether a node that knows no secret can connect to this one. */
  boolean acceptsPeersWithoutSecret();

  /** Fields of INFO that tell which credentials and seeds the node has, but reveal no secret. */
  Map<String, String> setupFields();

  /** After this long without a command a connection is closed; 0 for never. */
  long idleTimeoutMillis();
}
