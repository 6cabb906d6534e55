package io.cartwheel.cluster.replica.rows.disk;

import static io.cartwheel.cluster.metric.Metric.Unit.BYTES;
import static io.cartwheel.cluster.metric.Metric.Unit.MICROSECONDS;
import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.gauge;
import static io.cartwheel.cluster.metric.Metric.histogram;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import io.cartwheel.storage.StorageEngine;
import java.util.List;
import java.util.Map;

/** The metrics of a node's storage. Safe for use by all threads. */
public final class StorageMetrics {
  /** One in this many reads that stay on the loop is timed: the clock costs as much as the read. */
  public static final int READS_PER_SAMPLE = 64;

  private static final String UNREACHABLE = "storage.unreachable";
  private static final String FLUSHED = "storage.flushed";
  private static final String COMPACTED = "storage.compacted";
  private static final String AMPLIFICATION = "storage.write.amplification.percent";
  private static final String PENDING = "storage.compaction.pending";

  public static final List<Metric> ALL =
      List.of(
          histogram(
                  "storage.read",
                  "time to read a row that is in the engine's cache; some reads only")
              .in(MICROSECONDS),
          histogram(
                  "storage.read.cold",
                  "time to read a row that is not in the engine's cache, including the wait"
                      + " for a thread")
              .in(MICROSECONDS),
          gauge(
              "storage.waiting", "requests that wait for a row that is not in the engine's cache"),
          histogram("storage.commit", "time to commit a batch, as durably as its keyspaces ask")
              .in(MICROSECONDS),
          histogram("storage.commit.rows", "rows in a batch"),
          histogram("storage.sync", "time to sync everything written").in(MICROSECONDS),
          counter("storage.walked.rows", "rows read by scans and sweeps, without the scrub"),
          counter(
              "storage.stalls",
              "times that a shard began to refuse writes because its engine took none"),
          gauge(
              "storage.stalled",
              "shards that refuse writes now because their engine takes none; if all do"
                  + " for long, clients get -BUSY"),
          gauge(
              UNREACHABLE,
              "1 while the engine's database cannot be reached, and rows stay in the log"),
          counter(
              "storage.overloads", "peers' requests refused because too many were already waiting"),
          gauge(FreeSpace.FREE, "space left on the disk; -1 until it is known").in(BYTES),
          gauge(
              FreeSpace.LOW,
              "1 while less space is left than node.min-free-disk or a compaction needs,"
                  + " else 0"),
          gauge(Reclaimer.RECLAIMABLE, "about how much a compaction would free, at the last check")
              .in(BYTES),
          gauge(Reclaimer.COMPACTING, "1 while a compaction runs or has been asked for, else 0"),
          gauge(PENDING, "about how much RocksDB must rewrite to catch up with the writes")
              .in(BYTES),
          counter(FLUSHED, "new rows that RocksDB has written to its files").in(BYTES),
          counter(COMPACTED, "what RocksDB's compactions have written").in(BYTES),
          gauge(
              AMPLIFICATION,
              "all that RocksDB has written to its files since the start, in percent of the new rows"),
          counter(Reclaimer.COMPACTIONS, "compactions completed, automatic or by RING COMPACT"),
          counter(
              "storage.disk.refused",
              "peers' rows refused because the disk was low on space; other nodes keep"
                  + " them for this one"),
          counter("storage.merges.old", "peers' rows refused because they came too late"),
          counter(
              "storage.packs.swapped",
              "peers' writes of small collections that were stored as whole records"),
          counter(
              "storage.packs.differing",
              "such writes that were merged row by row, because this replica's record differed"),
          counter(
              "storage.packs.unchecked",
              "such writes that were merged row by row, because the record was busy or only on disk"),
          counter(
              "storage.patches.applied", "peers' edits of large strings that arrived as patches"),
          counter(
              "storage.patches.missed",
              "patches whose base this replica lacked, so that the whole string was sent"),
          counter(
              "storage.patches.corrupt",
              "patches whose result had a wrong checksum, so that the whole string was sent"),
          counter(
              "storage.context.cut",
              "entries cut from the contexts of rows to keep to version.vector-limit"),
          counter(
              "storage.context.cut.young",
              "entries cut from contexts although they were younger than tombstone.grace"),
          gauge("hints.pending", "rows kept for nodes that missed them"),
          gauge(
                  "hints.bytes",
                  "about how much the hints take, with the rows that are kept only for other nodes")
              .in(BYTES),
          counter("hints.delivered", "hints that are done with: their nodes have the row on disk"),
          counter(
              "hints.dropped",
              "hints given up because of hints.max-bytes, the heap, hints.max-age, or RING HINTS DROP"));

  public final Histogram readMicros;
  public final Histogram coldReadMicros;
  public final Counter waiting;
  final Histogram commitMicros;
  final Histogram commitRows;
  final Histogram syncMicros;
  public final Counter stalls;
  public final Counter stalled;
  public final Gauge<Long> unreachable;
  public final Counter walked;
  public final Counter overloads;
  public final Counter noSpace;
  public final Counter oldMerges;
  public final Counter swappedPacks;
  public final Counter differingPacks;
  public final Counter uncheckedPacks;
  public final Counter appliedPatches;
  public final Counter missedPatches;
  public final Counter corruptPatches;
  public final Counter cutEntries;
  public final Counter cutYoungEntries;

  public StorageMetrics(MetricRegistry registry, StorageEngine engine) {
    unreachable = registry.register(UNREACHABLE, gaugeOf(engine, "unavailable"));
    registry.register(PENDING, gaugeOf(engine, "pending-compaction-bytes"));
    Gauge<Long> flushed = registry.register(FLUSHED, gaugeOf(engine, "flushed-bytes"));
    Gauge<Long> compacted = registry.register(COMPACTED, gaugeOf(engine, "compacted-bytes"));
    registry.register(
        AMPLIFICATION,
        (Gauge<Long>) () -> amplificationPercent(flushed.getValue(), compacted.getValue()));
    readMicros = registry.histogram("storage.read");
    coldReadMicros = registry.histogram("storage.read.cold");
    waiting = registry.counter("storage.waiting");
    commitMicros = registry.histogram("storage.commit");
    commitRows = registry.histogram("storage.commit.rows");
    syncMicros = registry.histogram("storage.sync");
    stalls = registry.counter("storage.stalls");
    stalled = registry.counter("storage.stalled");
    walked = registry.counter("storage.walked.rows");
    overloads = registry.counter("storage.overloads");
    noSpace = registry.counter("storage.disk.refused");
    oldMerges = registry.counter("storage.merges.old");
    swappedPacks = registry.counter("storage.packs.swapped");
    differingPacks = registry.counter("storage.packs.differing");
    uncheckedPacks = registry.counter("storage.packs.unchecked");
    appliedPatches = registry.counter("storage.patches.applied");
    missedPatches = registry.counter("storage.patches.missed");
    corruptPatches = registry.counter("storage.patches.corrupt");
    cutEntries = registry.counter("storage.context.cut");
    cutYoungEntries = registry.counter("storage.context.cut.young");
  }

  /** Of several engines, all but the first put their names before those of their figures. */
  private static Gauge<Long> gaugeOf(StorageEngine engine, String name) {
    return () -> {
      Map<String, Long> gauges = engine.gauges();
      return gauges.getOrDefault(name, gauges.getOrDefault("rocksdb-" + name, 0L));
    };
  }

  private static long amplificationPercent(long flushed, long compacted) {
    return flushed == 0 ? 0 : 100 * (flushed + compacted) / flushed;
  }
}
