package io.cartwheel.server.settings;

import static io.cartwheel.server.settings.Setting.Kind.BIND;
import static io.cartwheel.server.settings.Setting.Kind.CHOICE;
import static io.cartwheel.server.settings.Setting.Kind.DURATION;
import static io.cartwheel.server.settings.Setting.Kind.LIST;
import static io.cartwheel.server.settings.Setting.Kind.MEMORY;
import static io.cartwheel.server.settings.Setting.Kind.NUMBER;
import static io.cartwheel.server.settings.Setting.Kind.RESERVE;
import static io.cartwheel.server.settings.Setting.Kind.SECRET;
import static io.cartwheel.server.settings.Setting.Kind.SIZE;
import static io.cartwheel.server.settings.Setting.Kind.TEXT;
import static io.cartwheel.server.settings.Setting.Kind.VERSION;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.command.ServerFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All settings except those of storage engines, which have names of their own. */
public final class SettingTable {
  private static final long DAY_MILLIS = 86_400_000L;
  private static final long YEAR_MILLIS = 366 * DAY_MILLIS;

  /** The settings of a node, in the order in which they are explained. */
  public static final List<Setting> ALL =
      withTls(
          text(
              "node.name", "", "the node's name, fixed at the first start; resp.announce if empty"),
          new Setting(
              "node.role",
              CHOICE,
              "member",
              0,
              0,
              List.of("member", "gateway"),
              false,
              "a gateway serves clients, but stores no data and joins no ring"),
          text(
              "node.rack",
              "",
              "the node's rack; the copies of a key are placed in different racks if possible"),
          number(
              "node.weight",
              1,
              1,
              1000,
              "the node's share of the ring, relative to the other nodes"),
          text(
              "node.data-dir",
              "cartwheel-data",
              "directory of the node's data; created with mode 0700"),
          text(
              "node.plugins-dir",
              "",
              "directory of storage engine plugins: one jar, or one directory of jars, per"
                  + " engine"),
          new Setting(
              "node.min-free-disk",
              RESERVE,
              "2%",
              0,
              1L << 50,
              List.of(),
              false,
              "free disk space below which the node stores no values, raised to what a compaction"
                  + " needs; 0 turns the check off"),
          number(
              "node.loops",
              0,
              0,
              256,
              "number of event loops, each with one shard; 0 for one per core"),
          new Setting(
              "node.io",
              CHOICE,
              "auto",
              0,
              0,
              List.of("auto", "epoll", "io_uring", "nio"),
              false,
              "socket I/O mechanism; auto is epoll where that works, otherwise nio"),
          bind("resp.bind", "addresses on which clients are served"),
          number(
              "resp.port",
              6379,
              0,
              65535,
              "port on which clients are served without TLS; 0 for none, and the other ports then follow tls-port"),
          text(
              "unixsocket",
              "",
              "path of a Unix socket on which clients are also served; none if empty"),
          number(
              "unixsocketperm",
              0,
              0,
              777,
              "that socket's permissions in octal, such as 770; 0 means 660 with unixsocketgroup, and else leaves them to the umask"),
          text(
              "unixsocketgroup",
              "",
              "that socket's group, to which the node's user must belong; the node's own group if empty"),
          text(
              "resp.announce",
              "",
              "host:port advertised to clients; resp.bind and resp.port if empty"),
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
              "host:port advertised to Redis Cluster clients; resp.announce's host and"
                  + " resp.cluster-port if empty"),
          new Setting(
              "resp.mode",
              CHOICE,
              "cluster",
              0,
              0,
              List.of("cluster", "standalone"),
              false,
              "which kind of Redis resp.port presents in INFO, HELLO and CLUSTER"),
          new Setting(
              "resp.redis-version",
              VERSION,
              ServerFacts.DEFAULT_REDIS_VERSION,
              0,
              0,
              List.of(),
              false,
              "the version of Redis that INFO, HELLO and scripts announce; up to 8.4.0 is safe"),
          new Setting(
              "resp.pubsub-scope",
              CHOICE,
              "node",
              0,
              0,
              List.of("node", "cluster"),
              false,
              "whose subscribers PUBSUB reports, except at the cluster port; a gateway's default is cluster"),
          new Setting(
              "resp.client-list-scope",
              CHOICE,
              "node",
              0,
              0,
              List.of("node", "cluster"),
              false,
              "whose connections CLIENT LIST shows and CLIENT KILL ID closes, except at the cluster port"),
          number("sentinel.port", 0, 0, 65535, "port for clients of Redis Sentinel; 0 for none"),
          text(
              "sentinel.announce",
              "",
              "host:port advertised to Sentinel clients; resp.announce's host and sentinel.port if empty"),
          text(
              "sentinel.master-name",
              "mymaster",
              "name by which Sentinel clients ask for the master"),
          secret(
              "sentinel.password",
              "password of the Sentinel port, which requirepass does not guard"),
          TlsSettingTable.SENTINEL,
          bind("peer.bind", "addresses on which the other nodes are served"),
          number("peer.port", 0, 0, 65535, "port for the other nodes; resp.port + 10000 if 0"),
          text(
              "peer.announce",
              "",
              "host:port advertised to the other nodes; peer.bind and peer.port if empty"),
          clusterWide(text("site.name", "", "this cluster's name among linked sites")),
          bind("site.bind", "addresses on which the nodes of other sites are served"),
          number("site.port", 0, 0, 65535, "port for the nodes of other sites; 0 for none"),
          text(
              "site.announce",
              "",
              "host:port advertised to other sites; site.bind and site.port if empty"),
          secret(
              "site.secret", "shared secret of all sites; required if site.bind is not loopback"),
          secret(
              "site.old-secret", "a former site.secret that is still accepted, during a rotation"),
          TlsSettingTable.SITE,
          bind("http.bind", "addresses on which the console, metrics and health probes are served"),
          new Setting(
              "http.port",
              NUMBER,
              "",
              0,
              65535,
              List.of(),
              false,
              "port for HTTP; resp.port + 2000 if empty, 0 for none"),
          text(
              "http.hosts",
              "",
              "further host names by which the HTTP port may be addressed, separated by commas"),
          TlsSettingTable.HTTP,
          new Setting(
              "log.format",
              CHOICE,
              "text",
              0,
              0,
              List.of("text", "json"),
              false,
              "format of the lines that the node logs"),
          clusterWide(
              text(
                  "cluster.name",
                  "cartwheel",
                  "the cluster's name, fixed at the first start; nodes with another name are"
                      + " refused")),
          secret(
              "cluster.secret",
              "shared secret with which nodes authenticate each other; required if peer.bind"
                  + " is not loopback"),
          secret(
              "cluster.old-secret",
              "a former cluster.secret that is still accepted, during a rotation"),
          new Setting(
              "cluster.seeds",
              LIST,
              "",
              0,
              0,
              List.of(),
              false,
              "peer addresses of the founding nodes, or of any members for a node that"
                  + " joins; empty for a single node"),
          new Setting(
              "cluster.rejoin",
              CHOICE,
              "no",
              0,
              0,
              List.of("yes", "no"),
              false,
              "a node started on a checkpoint rejoins the original cluster instead of forming a new one"),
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
              "deadline of a request, plus 0.4 s per MB of a large value; up to twelve times"
                  + " as long while no node has failed"),
          duration(
              "replica-timeout",
              "150ms",
              1,
              600_000,
              "time to wait for a replica before asking the next node"),
          duration(
              "attempt-timeout",
              "300ms",
              1,
              300_000,
              "age at which a coordinator refuses a write attempt; less than half of"
                  + " request-timeout"),
          clusterWide(
              number("databases", 16, 1, Database.LIMIT, "how many databases clients can select")),
          clusterWide(size("max-value-size", "16MB", 1024, 512L << 20, "maximum size of a value")),
          clusterWide(
              number(
                  "version.vector-limit",
                  10,
                  2,
                  1000,
                  "entries in a key's version vector above which old ones are pruned")),
          clusterWide(
              number(
                  "version.sibling-limit",
                  100,
                  2,
                  10_000,
                  "maximum number of siblings of a key; a write that would exceed it is refused")),
          clusterWide(
              duration(
                  "tombstone.grace",
                  "1d",
                  1000,
                  YEAR_MILLIS,
                  "minimum time for which tombstones and version vector entries are kept")),
          clusterWide(
              duration(
                  "clock.tolerance",
                  "5s",
                  0,
                  60_000,
                  "how far the nodes' clocks may differ; a clock that is further off is reported")),
          duration(
              "clock.step-delay",
              "30s",
              0,
              3_600_000,
              "how long a step of most members' clocks must last before the cluster follows it"),
          duration(
              "heartbeat.interval", "200ms", 10, 60_000, "time between two heartbeats to a peer"),
          duration(
              "heartbeat.timeout",
              "1s",
              20,
              600_000,
              "silence after which a peer counts as unreachable; at least twice the interval"),
          size(
              "hints.max-bytes",
              "256MB",
              0,
              1L << 40,
              "maximum size of the hints on this node; further missed writes are left to"
                  + " anti-entropy"),
          duration(
              "hints.max-age",
              "3h",
              // Enough to try the delivery of a hint a few times.
              10_000,
              YEAR_MILLIS,
              "age at which a hint is dropped and its row left to anti-entropy"),
          duration(
              "antientropy.interval",
              "60s",
              100,
              DAY_MILLIS,
              "time between two routine hash tree comparisons with a peer"),
          size(
              "transfer.max-rate",
              "0",
              0,
              Long.MAX_VALUE,
              "bytes per second that this node fetches in moves, refills and a site's fill; 0 for no"
                  + " limit"),
          duration(
              "scrub.interval",
              "14d",
              0,
              YEAR_MILLIS,
              "time within which the scrub reads and checks all stored data; 0 for only at RING SCRUB"),
          clusterWide(
              duration(
                  "reap.floor",
                  "60s",
                  1000,
                  DAY_MILLIS,
                  "minimum time before a deleted or expired key is purged; at least four"
                      + " request-timeouts")),
          text(
              "storage.engine",
              "rocksdb",
              "rocksdb, bdb, mvstore, jdbc, memory-log, memory, or the name of a plugin"),
          number(
              "packed.max-elements",
              Pack.Limits.DEFAULTS.elements(),
              0,
              Pack.Limits.MAX_ELEMENTS,
              "elements up to which a collection is stored as one record; 0 packs none"),
          size(
              "packed.max-size",
              "2KiB",
              0,
              64 << 10,
              "size of all names and values up to which a collection is stored as one record"),
          new Setting(
              "row-cache-size",
              MEMORY,
              "18%",
              0,
              Long.MAX_VALUE,
              List.of(),
              false,
              "heap for the cache of recently used rows; at the default or above, rows also use"
                  + " spare heap"),
          new Setting(
              "version-cache-size",
              MEMORY,
              "0",
              0,
              Long.MAX_VALUE,
              List.of(),
              false,
              "additional heap for the versions of uncached rows, so that overwrites need no"
                  + " disk read; 40 bytes per key"),
          secret(
              "requirepass",
              "client password; required to serve other machines, unless protected-mode is no"),
          text(
              "aclfile",
              "",
              "file of ACL LOAD and ACL SAVE; its users hold while the cluster has stored none"),
          secret(
              "acl-recovery-password",
              "password that gives all rights at this node, for an operator who is locked out"),
          new Setting(
              "acl-pubsub-default",
              CHOICE,
              "resetchannels",
              0,
              0,
              List.of("resetchannels", "allchannels"),
              false,
              "channels of a user that is created at this node"),
          number("acllog-max-len", 128, 0, 10_000, "entries that ACL LOG keeps"),
          new Setting(
              "protected-mode",
              CHOICE,
              "yes",
              0,
              0,
              List.of("yes", "no"),
              false,
              "without a password, serve loopback clients only"),
          number("maxclients", 10_000, 1, 1_000_000, "maximum number of client connections"),
          new Setting(
              "clients.max-memory",
              MEMORY,
              "25%",
              1 << 20,
              Long.MAX_VALUE,
              List.of(),
              false,
              "memory for the requests and replies of all clients together"),
          duration(
              "clients.stall-timeout",
              "60s",
              1000,
              DAY_MILLIS,
              "a client that reads none of its pending replies for this long is disconnected"),
          text(
              "client-output-buffer-limit",
              "normal 0 0 0 pubsub 32mb 8mb 60",
              "limit on a client's pending replies, as in Redis: class, hard limit, soft"
                  + " limit, seconds; 0 for none"),
          size(
              "client-query-buffer-limit",
              "1GB",
              1 << 20,
              1L << 40,
              "a client with more unprocessed input than this is disconnected"),
          size(
              "proto-max-bulk-len",
              "512MB",
              1 << 20,
              1L << 40,
              "a client that announces a longer argument is disconnected, and no string"
                  + " grows longer"),
          new Setting(
              "transaction.max-memory",
              MEMORY,
              "25%",
              1 << 20,
              Long.MAX_VALUE,
              List.of(),
              false,
              "memory that one transaction or script may take at its client's node"),
          duration(
              "busy-reply-threshold",
              "5s",
              0,
              DAY_MILLIS,
              "processor time after which a script is ended and undone; 0 for no limit"),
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
              "tracking-table-max-keys",
              1_000_000,
              0,
              Long.MAX_VALUE,
              "how many keys a node tracks for its clients' caches, if memory allows; 0 for no limit"),
          number(
              "slowlog-log-slower-than",
              10_000,
              -1,
              Long.MAX_VALUE,
              "microseconds from which SLOWLOG records a command; -1 for never"),
          number("slowlog-max-len", 128, 0, 1_000_000, "how many commands SLOWLOG keeps"),
          number(
              "latency-monitor-threshold",
              0,
              0,
              Long.MAX_VALUE,
              "milliseconds from which LATENCY records a command; 0 for never"),
          number(
              "hash-max-listpack-entries",
              512,
              0,
              Long.MAX_VALUE,
              "a hash with more fields is a hashtable, and does not keep insertion order"),
          size(
              "hash-max-listpack-value",
              "64",
              0,
              Long.MAX_VALUE,
              "a hash with a longer field or value is a hashtable"),
          number(
              "set-max-intset-entries",
              512,
              0,
              Long.MAX_VALUE,
              "a set with more integers is a hashtable, and is not sorted"),
          number(
              "zset-max-listpack-entries",
              128,
              0,
              Long.MAX_VALUE,
              "a sorted set of more members is a skiplist"),
          size(
              "zset-max-listpack-value",
              "64",
              0,
              Long.MAX_VALUE,
              "a sorted set with a longer member is a skiplist"),
          number(
              "list-max-listpack-size",
              -2,
              Integer.MIN_VALUE,
              Integer.MAX_VALUE,
              "items per list node in Redis's encoding; -1 to -5 for 4 to 64 KB"),
          number(
              "stream-node-max-entries",
              100,
              0,
              Long.MAX_VALUE,
              "entries per stream node, the unit of approximate trimming; 0 for no limit"),
          size(
              "stream-node-max-bytes",
              "4096",
              0,
              Long.MAX_VALUE,
              "bytes per stream node; 0 for no limit"));

  /**
   * The settings of one keyspace, below {@code keyspaces.<prefix>.}; the defaults are those of
   * {@code default}.
   */
  public static final List<Setting> KEYSPACE =
      List.of(
          clusterWide(number("n", 3, 1, 32, "number of copies of each key")),
          clusterWide(number("r", 2, 1, 32, "replicas that must answer a read")),
          clusterWide(
              number("w", 2, 1, 32, "replicas that must store a write before it is acknowledged")),
          clusterWide(
              new Setting(
                  "conflicts",
                  CHOICE,
                  "siblings",
                  0,
                  0,
                  List.of("siblings", "newest"),
                  true,
                  "whether readers see all concurrent values or only the newest")),
          clusterWide(
              new Setting(
                  "consistency",
                  CHOICE,
                  "eventual",
                  0,
                  0,
                  List.of("eventual", "transactional", "linearizable"),
                  true,
                  "what the keys promise while nodes fail; a higher level fixes some other settings")),
          duration(
              "default-ttl",
              "0s",
              0,
              100 * YEAR_MILLIS,
              "time to live of a value that is set without one; 0 for none"),
          new Setting(
              "fsync",
              CHOICE,
              "everysec",
              0,
              0,
              List.of("always", "everysec", "no"),
              false,
              "when writes are synced to disk"),
          new Setting(
              "durable-replicas",
              CHOICE,
              "all",
              0,
              0,
              List.of("all", "1"),
              false,
              "how many of the w replicas `fsync = always` waits for"),
          clusterWide(
              new Setting(
                  KeyspaceOptions.MAX_SIZE,
                  Setting.Kind.SIZE,
                  "0",
                  0,
                  KeyspaceOptions.GREATEST_SIZE_BYTES,
                  List.of(),
                  true,
                  "live data per node above which keys are evicted; 0 for no limit; never inherited")),
          clusterWide(
              new Setting(
                  KeyspaceOptions.FLUSH,
                  CHOICE,
                  "delete",
                  0,
                  0,
                  List.of("delete", "keep"),
                  true,
                  "whether `FLUSHDB` and `FLUSHALL` delete these keys or skip them")),
          text(
              EngineChoice.SETTING,
              "",
              "storage engine for these keys on this node; `storage.engine` if empty"));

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

  private static List<Setting> withTls(Setting... others) {
    return Stream.concat(Stream.of(others), TlsSettingTable.ALL.stream()).toList();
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

  /** The settings that must be the same on all nodes, apart from those of keyspaces. */
  public static Set<String> clusterWideNames() {
    return ALL.stream().filter(Setting::clusterWide).map(Setting::name).collect(Collectors.toSet());
  }

  private static Setting clusterWide(Setting s) {
    return new Setting(
        s.name(), s.kind(), s.defaultText(), s.min(), s.max(), s.choices(), true, s.description());
  }
}
