package io.cartwheel.server.config;

import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.server.settings.ConfigValues;
import io.cartwheel.server.settings.LiveSettings;
import io.cartwheel.server.settings.SecuritySettings;
import io.cartwheel.server.settings.Setting;
import io.cartwheel.server.settings.SettingTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The names that CONFIG knows. Of Redis's settings it has those that clients ask for. Each of them
 * can be changed at run time, is read at the start, or has one value by nature.
 */
public final class ConfigNames {
  private static final String IMMUTABLE = "can't set immutable config";

  /** The live settings that are numbers, and concern nothing here. */
  static final List<String> NUMBERS =
      withEncodingLimits(
          "acllog-max-len",
          "busy-reply-threshold",
          "client-query-buffer-limit",
          "latency-monitor-threshold",
          "proto-max-bulk-len",
          "slowlog-log-slower-than",
          "slowlog-max-len",
          "tcp-keepalive",
          "tracking-table-max-keys",
          "transfer.max-rate");

  /** Further names that Redis has for settings of ours. */
  static final Map<String, String> ALIASES =
      Map.of(
          "lua-time-limit",
          "busy-reply-threshold",
          "maxmemory-clients",
          "clients.max-memory",
          "hash-max-ziplist-entries",
          "hash-max-listpack-entries",
          "hash-max-ziplist-value",
          "hash-max-listpack-value",
          "zset-max-ziplist-entries",
          "zset-max-listpack-entries",
          "zset-max-ziplist-value",
          "zset-max-listpack-value",
          "list-max-ziplist-size",
          "list-max-listpack-size");

  /**
   * Redis's settings for replication, which does not exist here: they are kept, and have no effect.
   */
  private static final List<String> KEPT = List.of("masterauth", "masteruser");

  /** Never shown. */
  static final List<String> SECRET =
      List.of(
          "acl-backup-password",
          "acl-recovery-password",
          "cluster.old-secret",
          "cluster.secret",
          "http.metrics-password",
          "masterauth",
          "requirepass",
          "sentinel.password",
          "site.old-secret",
          "site.secret",
          "tls-key-file-pass");

  /** Redis's names for settings of ours that are read at the start. */
  private static final Map<String, String> READ_AT_START =
      Map.of(
          "appendfsync",
          "keyspaces.default.fsync",
          "bind",
          "resp.bind",
          "dir",
          "node.data-dir",
          "port",
          "resp.port");

  /** Redis's settings that cannot have another value here. */
  static final Map<String, String> BY_NATURE =
      Map.of(
          "appendonly",
          "yes",
          "cluster-enabled",
          "yes",
          "latency-tracking",
          "yes",
          "maxmemory",
          "0",
          "maxmemory-policy",
          "noeviction",
          "enable-debug-command",
          "no",
          "save",
          "");

  private ConfigNames() {}

  /** Whether CONFIG SET can give the setting another value. */
  public static boolean isMutable(String name) {
    return LiveSettings.ALL.contains(ownName(name)) || isSlowToSet(name) || KEPT.contains(name);
  }

  /** Whether a value that CONFIG SET is given means the same as one that CONFIG GET shows. */
  static boolean isSame(String name, String given, String shown) {
    if (name.equals("maxmemory")) {
      return ConfigValues.isZeroSize(given);
    } else if (BY_NATURE.containsKey(name) || name.equals("appendfsync")) {
      return given.equalsIgnoreCase(shown);
    }
    String own = READ_AT_START.getOrDefault(name, name);
    return given.equals(shown)
        || SettingTable.ALL.stream()
            .anyMatch(s -> s.name().equals(own) && ConfigValues.isSame(s, given, shown));
  }

  /** Why CONFIG SET cannot change an immutable setting, and what to do instead. */
  static String refusal(String name) {
    if (BY_NATURE.containsKey(name)) {
      String instead =
          name.startsWith("maxmemory")
              ? "; to evict keys, use RING KEYSPACE SET prefix MAX-SIZE size"
              : "";
      return IMMUTABLE + ": it is always '" + BY_NATURE.get(name) + "' here" + instead;
    }
    if (name.startsWith("keyspaces.")) {
      return IMMUTABLE + ": change it with RING KEYSPACE SET";
    }
    boolean clusterWide =
        SettingTable.ALL.stream().anyMatch(s -> s.name().equals(name) && s.clusterWide());
    if (clusterWide) {
      return IMMUTABLE
          + ": it must be the same on all nodes; change it in their settings and restart them";
    }
    return IMMUTABLE
        + ": it is read at the start; change cartwheel."
        + READ_AT_START.getOrDefault(name, name)
        + " and restart the node";
  }

  static boolean isSlowToSet(String name) {
    return SecuritySettings.NAMES.contains(name) || isFlag(name);
  }

  /** Whether the name is no setting, but a word to the one CONFIG SET that has it. */
  static boolean isFlag(String name) {
    return name.equals(SavedSecret.CONFIRMATION) || name.equals(SecuritySettings.LOCK_OUT);
  }

  static String ownName(String name) {
    return ALIASES.getOrDefault(name, name);
  }

  static Setting setting(String name) {
    return SettingTable.ALL.stream().filter(s -> s.name().equals(name)).findFirst().orElseThrow();
  }

  /** The value of a setting that cannot be left empty. */
  @SuppressWarnings("NullAway")
  static long parseNumber(String name, String value) {
    return (Long) setting(name).parse(value);
  }

  private static List<String> withEncodingLimits(String... names) {
    return Stream.concat(Stream.of(names), EncodingLimits.NAMES.stream()).toList();
  }
}
