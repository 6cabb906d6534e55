package io.cartwheel.server.settings;

import static io.cartwheel.server.settings.Definitions.DAY_MILLIS;
import static io.cartwheel.server.settings.Definitions.YEAR_MILLIS;
import static io.cartwheel.server.settings.Definitions.choice;
import static io.cartwheel.server.settings.Definitions.clusterWide;
import static io.cartwheel.server.settings.Definitions.duration;
import static io.cartwheel.server.settings.Definitions.memory;
import static io.cartwheel.server.settings.Definitions.number;
import static io.cartwheel.server.settings.Definitions.secret;
import static io.cartwheel.server.settings.Definitions.size;
import static io.cartwheel.server.settings.Definitions.text;
import static io.cartwheel.server.settings.Setting.Kind.LIST;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Position;
import java.util.List;

/** The settings of membership, replication, repair and storage. */
final class ClusterSettingTable {
  static final List<Setting> ALL =
      List.of(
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
          choice(
              "cluster.auto-join",
              "no",
              List.of("yes", "no"),
              "members admit waiting nodes by themselves, and a node that has left joins again at its next start"),
          choice(
              "cluster.rejoin",
              "no",
              List.of("yes", "no"),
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
          choice(
              "recovery-points.enabled",
              "no",
              List.of("yes", "no"),
              "the members keep snapshots of the last day, in which deleted data stays readable; all need it"),
          duration(
              "recovery-points.max-pause",
              "100ms",
              10,
              SnapshotAdmin.MAX_HOLD_MILLIS,
              "a recovery point that would hold writes for longer is skipped"),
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
          memory(
              "row-cache-size",
              "18%",
              0,
              "heap for the cache of recently used rows; at the default or above, rows also use"
                  + " spare heap"),
          memory(
              "version-cache-size",
              "0",
              0,
              "additional heap for the versions of uncached rows, so that overwrites need no"
                  + " disk read; 40 bytes per key"));

  private ClusterSettingTable() {}
}
