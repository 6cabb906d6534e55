package io.cartwheel.server;

import static io.cartwheel.server.Setting.Kind.BIND;
import static io.cartwheel.server.Setting.Kind.CHOICE;
import static io.cartwheel.server.Setting.Kind.DURATION;
import static io.cartwheel.server.Setting.Kind.LIST;
import static io.cartwheel.server.Setting.Kind.MEMORY;
import static io.cartwheel.server.Setting.Kind.NUMBER;
import static io.cartwheel.server.Setting.Kind.RESERVE;
import static io.cartwheel.server.Setting.Kind.SECRET;
import static io.cartwheel.server.Setting.Kind.SIZE;
import static io.cartwheel.server.Setting.Kind.TEXT;

import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Position;
import java.util.ArrayList;
import java.util.List;

/** All settings except those of storage engines, which have names of their own. */
final class SettingTable {
  private static final long DAY_MILLIS = 86_400_000L;
  private static final long YEAR_MILLIS = 366 * DAY_MILLIS;

  /** The settings of a node, in the order in which they are explained. */
  static final List<Setting> ALL =
      List.of(
          text("node.name", "", "the node's name; resp.announce if empty"),
          text("node.rack", "", "neighbours on the ring differ in it if possible"),
          number("node.weight", 1, 1, 1000, "its share of the ring, relative to the others'"),
          text(
              "node.data-dir",
              "cartwheel-data",
              "directory of the node's data; created with mode 0700"),
          text(
              "node.plugins-dir",
              "",
              "directory with further storage engines: a jar for each, or a directory of jars"),
          new Setting(
              "node.min-free-disk",
              RESERVE,
              "2%",
              0,
              1L << 50,
              List.of(),
              false,
              "with less room on its disk the node takes in no values; a size or a share; 0 for"
                  + " never"),
          number("node.loops", 0, 0, 256, "event loops and shards; 0 for one per core"),
          new Setting(
              "node.io",
              CHOICE,
              "auto",
              0,
              0,
              List.of("auto", "epoll", "io_uring", "nio"),
              false,
              "how sockets are watched; auto is epoll where that works, otherwise nio"),
          bind("resp.bind", "addresses on which clients are served"),
          number("resp.port", 6379, 1, 65535, "port on which clients are served"),
          text(
              "resp.announce",
              "",
              "host:port that clients are told; resp.bind and resp.port if empty"),
          new Setting(
              "resp.cluster-port",
              NUMBER,
              "",
              0,
              65535,
              List.of(),
              false,
              "port for clients of Redis Cluster; resp.port + 1000 if empty, 0 for none"),
          text(
              "resp.cluster-announce",
              "",
              "host:port that these are told; resp.announce's host and resp.cluster-port where"
                  + " empty"),
          bind("peer.bind", "addresses on which the other nodes are served"),
          number("peer.port", 0, 0, 65535, "port for the other nodes; resp.port + 10000 if 0"),
          text(
              "peer.announce",
              "",
              "host:port that the other nodes are told; peer.bind and peer.port if empty"),
          clusterWide(text("cluster.name", "cartwheel", "nodes of another cluster are refused")),
          secret("cluster.secret", "shared by all nodes; needed if peer.bind is not loopback"),
          new Setting(
              "cluster.seeds",
              LIST,
              "",
              0,
              0,
              List.of(),
              false,
              "peer addresses of all nodes, in any order, with or without this one; empty for one"
                  + " node"),
          clusterWide(
              number(
                  "cluster.partitions",
                  NodeSettings.DEFAULT_PARTITIONS,
                  1,
                  Position.SLOTS,
                  "partitions of the ring, a power of two; fixed for good at the first start")),
          duration(
              "request-timeout",
              "1s",
              10,
              600_000,
              "a request is answered within it, plus 0.4 s per MB of a large value;"
                  + " it may take up to twelve times as long while no node is missing"),
          duration(
              "replica-timeout",
              "150ms",
              1,
              600_000,
              "a replica silent for longer is replaced by the next"),
          duration(
              "attempt-timeout",
              "300ms",
              1,
              300_000,
              "after it a coordinator refuses an attempt to write; less than half of"
                  + " request-timeout"),
          clusterWide(size("max-value-size", "16MB", 1024, 512L << 20, "longest value of a key")),
          clusterWide(
              number("version.vector-limit", 10, 2, 1000, "entries of a key's stored context")),
          clusterWide(
              number(
                  "version.sibling-limit",
                  100,
                  2,
                  10_000,
                  "concurrent values of a key; a write that would exceed it is refused")),
          clusterWide(
              duration(
                  "tombstone.grace",
                  "1d",
                  1000,
                  YEAR_MILLIS,
                  "younger tombstones are not dropped, nor younger entries of a context cut, up to ten times the limit")),
          clusterWide(
              duration(
                  "clock.tolerance",
                  "5s",
                  0,
                  60_000,
                  "how far the nodes' clocks may differ; one that is further off is reported")),
          duration("heartbeat.interval", "200ms", 10, 60_000, "between two heartbeats to a peer"),
          duration(
              "heartbeat.timeout",
              "1s",
              20,
              600_000,
              "a peer silent for longer is unreachable; at least twice the interval"),
          size(
              "hints.max-bytes",
              "256MB",
              0,
              1L << 40,
              "how much is kept for nodes that missed it; more is left to anti-entropy"),
          duration(
              "hints.max-age",
              "3h",
              // Enough to try the delivery of a hint a few times.
              10_000,
              YEAR_MILLIS,
              "an older hint is given up, and its row left to anti-entropy"),
          duration(
              "antientropy.interval",
              "60s",
              100,
              DAY_MILLIS,
              "between two comparisons with a peer while nothing happens"),
          clusterWide(
              duration(
                  "reap.floor",
                  "60s",
                  1000,
                  DAY_MILLIS,
                  "no dead key is dropped earlier after its death; at least four"
                      + " request-timeouts")),
          text(
              "storage.engine",
              "rocksdb",
              "rocksdb, bdb, mvstore, jdbc, memory-log or memory; its own settings are below"
                  + " storage.<engine>"),
          new Setting(
              "row-cache-size",
              MEMORY,
              "18%",
              0,
              Long.MAX_VALUE,
              List.of(),
              false,
              "what is kept on the heap of recently used rows, in bytes or of the heap"),
          new Setting(
              "version-cache-size",
              MEMORY,
              "0",
              0,
              Long.MAX_VALUE,
              List.of(),
              false,
              "as much more for rows without their values, so that writes seldom read; 40 bytes a key"),
          secret(
              "requirepass",
              "password of clients; needed to serve others than loopback, unless protected-mode is"
                  + " no"),
          new Setting(
              "protected-mode",
              CHOICE,
              "yes",
              0,
              0,
              List.of("yes", "no"),
              false,
              "without a password, serve loopback clients only"),
          number("maxclients", 10_000, 1, 1_000_000, "connections of clients; one more is refused"),
          new Setting(
              "clients.max-memory",
              MEMORY,
              "25%",
              1 << 20,
              Long.MAX_VALUE,
              List.of(),
              false,
              "what all clients together may make the node keep in memory, in bytes or of the"
                  + " heap"),
          duration(
              "clients.stall-timeout",
              "60s",
              1000,
              DAY_MILLIS,
              "a client that takes none of its replies for this long is disconnected"),
          text(
              "client-output-buffer-limit",
              "normal 0 0 0",
              "replies that may wait for a client: hard limit, soft limit, seconds past that; 0 for"
                  + " none"),
          size(
              "client-query-buffer-limit",
              "1GB",
              1 << 20,
              1L << 40,
              "a client that has sent more than this, and it is not carried out yet, is"
                  + " disconnected"),
          size(
              "proto-max-bulk-len",
              "512MB",
              1 << 20,
              1L << 40,
              "a client that announces a longer word is disconnected"),
          number(
              "timeout",
              0,
              0,
              31_536_000,
              "seconds after which an idle client is disconnected; 0 for never"),
          number(
              "tcp-keepalive",
              300,
              0,
              Integer.MAX_VALUE,
              "seconds after which a silent client is probed; 0 for never"),
          text(
              "notify-keyspace-events",
              "",
              "which keyspace notifications this node's subscribers get, in Redis's letters"),
          number(
              "slowlog-log-slower-than",
              10_000,
              -1,
              Long.MAX_VALUE,
              "microseconds from which on SLOWLOG keeps a command; -1 for never"),
          number("slowlog-max-len", 128, 0, 1_000_000, "how many commands SLOWLOG keeps"),
          number(
              "latency-monitor-threshold",
              0,
              0,
              Long.MAX_VALUE,
              "milliseconds from which on LATENCY tells of a command; 0 for never"),
          number(
              "hash-max-listpack-entries",
              512,
              0,
              Long.MAX_VALUE,
              "a hash of more fields is a hashtable, and forgets their order"),
          size(
              "hash-max-listpack-value",
              "64",
              0,
              Long.MAX_VALUE,
              "so is one with a longer field or value"),
          number(
              "set-max-intset-entries",
              512,
              0,
              Long.MAX_VALUE,
              "a set of more integers is a hashtable, and no longer sorted"),
          number(
              "zset-max-listpack-entries",
              128,
              0,
              Long.MAX_VALUE,
              "a sorted set of more members is a skiplist"),
          size(
              "zset-max-listpack-value", "64", 0, Long.MAX_VALUE, "so is one with a longer member"),
          number(
              "list-max-listpack-size",
              -2,
              Integer.MIN_VALUE,
              Integer.MAX_VALUE,
              "the items in one of Redis's nodes of a list; -1 to -5 for 4 to 64 KB"),
          number(
              "stream-node-max-entries",
              100,
              0,
              Long.MAX_VALUE,
              "the entries in one of Redis's nodes of a stream; 0 for any number"),
          size(
              "stream-node-max-bytes",
              "4096",
              0,
              Long.MAX_VALUE,
              "and their bytes; 0 for any number"));

  /**
   * The settings of one keyspace, below {@code keyspaces.<prefix>.}; the defaults are those of
   * {@code default}.
   */
  static final List<Setting> KEYSPACE =
      List.of(
          clusterWide(number("n", 3, 1, 32, "copies")),
          clusterWide(number("r", 2, 1, 32, "replicas that a read asks")),
          clusterWide(
              number("w", 2, 1, 32, "replicas that have stored a write when it is acknowledged")),
          clusterWide(
              new Setting(
                  "conflicts",
                  CHOICE,
                  "siblings",
                  0,
                  0,
                  List.of("siblings", "newest"),
                  true,
                  "what readers see of concurrent writes")),
          duration(
              "default-ttl",
              "0s",
              0,
              100 * YEAR_MILLIS,
              "expiry of a value set without one; 0 for none"),
          new Setting(
              "fsync",
              CHOICE,
              "everysec",
              0,
              0,
              List.of("always", "everysec", "no"),
              false,
              "when a write is on the disk"),
          new Setting(
              "durable-replicas",
              CHOICE,
              "all",
              0,
              0,
              List.of("all", "1"),
              false,
              "how many of them `fsync = always` waits for"),
          text(
              EngineChoice.SETTING,
              "",
              "what stores the bytes of these keys on this node, if not `storage.engine`"));

  private SettingTable() {}

  /** The names closest to an unknown one, for the error. */
  static List<String> similar(String unknown) {
    List<String> found = new ArrayList<>();
    String last = unknown.substring(unknown.lastIndexOf('.') + 1);
    for (Setting setting : ALL) {
      if (!last.isEmpty() && setting.name().contains(last)) {
        found.add("cartwheel." + setting.name());
      }
    }
    return found;
  }

  private static Setting text(String name, String value, String description) {
    return new Setting(name, TEXT, value, 0, 0, List.of(), false, description);
  }

  private static Setting bind(String name, String description) {
    return new Setting(name, BIND, "127.0.0.1", 0, 0, List.of(), false, description);
  }

  private static Setting secret(String name, String description) {
    return new Setting(name, SECRET, "", 0, 0, List.of(), false, description);
  }

  private static Setting number(String name, long value, long min, long max, String description) {
    return new Setting(name, NUMBER, Long.toString(value), min, max, List.of(), false, description);
  }

  private static Setting duration(
      String name, String value, long min, long max, String description) {
    return new Setting(name, DURATION, value, min, max, List.of(), false, description);
  }

  private static Setting size(String name, String value, long min, long max, String description) {
    return new Setting(name, SIZE, value, min, max, List.of(), false, description);
  }

  private static Setting clusterWide(Setting s) {
    return new Setting(
        s.name(), s.kind(), s.defaultText(), s.min(), s.max(), s.choices(), true, s.description());
  }
}
