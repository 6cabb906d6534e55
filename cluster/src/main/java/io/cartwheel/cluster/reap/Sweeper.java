package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.replica.elements.ElementShard;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Walks those partitions of a shard in which {@linkplain SweepSchedule something is due}, and hands
 * dead rows to the {@link Reaper}. It also catches what the prompt paths have missed: expired
 * values, and elements of deleted collections.
 *
 * <p>While it finds little it walks slowly, so it costs little, and a pass over very many rows
 * takes hours. While it finds much garbage it does not pause, so that garbage stays a bounded share
 * of the rows however fast it is made. It skips the rest of a collection that has no tombstones, or
 * whose partition has none that are due. On the shard's loop only.
 */
final class Sweeper {
  /** The least time between two passes. */
  private static final long PAUSE_MILLIS = 50;

  /** The sweeper hurries after a slice in which at least one row in this many was garbage. */
  private static final int ROWS_PER_GARBAGE = 8;

  private static final RowWalk.Limits HURRIED_SLICE = new RowWalk.Limits(2_048, 512 << 10);

  /** How soon it looks again whether the reaper and the sweeps of elements take more work. */
  private static final long BUSY_MILLIS = 5;

  /**
   * The first owner reaps a row; each further owner tries this many floors later, in case the first
   * does not have the row, or could not drop it everywhere.
   */
  private static final int FLOORS_PER_OWNER = 2;

  private final Shard shard;
  private final DeadRows deadRows;
  private final RowStore rows;
  private final RowWalk walk;
  private final Walker.Pass pass;
  private final SweepSchedule schedule;
  private final ElementShard elements;
  private final Reaper reaper;
  private final ValueRemover remover;
  private final BooleanSupplier isAnnouncingBusy;
  private final ReapMetrics metrics;

  /**
   * When rows were last handed to the reaper, by partition. Rows are not handed over one by one,
   * because each time costs all owners a sync.
   */
  private final TreeMap<Integer, Long> reapedNanos = new TreeMap<>();

  private boolean reapsPartition;
  private long passBegunNanos;
  private long endedPassBegunNanos;
  private int partition;
  private @Nullable StorageKey from;
  private long reportedDeadRows;

  private boolean isHurrying;
  private boolean hasPassFoundGarbage;
  private boolean hasPassFoundTombstones;
  private volatile boolean hasDueTombstones;

  /** How many rows the current slice has set on their way out. */
  private long garbage;

  /** Runs when the changes of the current slice are stored. */
  private Runnable afterSlice = () -> {};

  /** How many changes of the current slice are not stored yet. */
  private int changing;

  Sweeper(
      DeadRows deadRows,
      ReapPorts ports,
      SweepSchedule schedule,
      Reaper reaper,
      ReapMetrics metrics) {
    this.shard = ports.shard();
    this.deadRows = deadRows;
    this.rows = ports.rows();
    this.walk = ports.walk();
    this.pass = ports.walker().newPass();
    this.schedule = schedule;
    this.elements = ports.elements();
    this.reaper = reaper;
    this.isAnnouncingBusy = ports.isAnnouncingBusy();
    this.remover = new ValueRemover(deadRows, shard, metrics);
    this.metrics = metrics;
  }

  /** Starts the walks; called once. */
  void start() {
    passBegunNanos = shard.clock().monotonicNanos();
    endedPassBegunNanos = passBegunNanos;
    shard.loop().schedule(deadRows.passMillis(), this::beginPass);
  }

  private void beginPass() {
    passBegunNanos = shard.clock().monotonicNanos();
    partition = shard.index();
    from = null;
    schedule.followCaches();
    hasPassFoundGarbage = false;
    step();
  }

  private void step() {
    metrics.tombstones.inc(schedule.deadRows() - reportedDeadRows);
    reportedDeadRows = schedule.deadRows();
    PartitionTable table = shard.ring().table();
    if (table == null || !shard.hybrid().expiry().isConfirmed()) {
      shard.loop().schedule(deadRows.passMillis(), this::beginPass);
      return;
    }
    long nowMillis = shard.hybrid().expiry().nowMillis();
    while (from == null
        && partition < table.partitions()
        && !schedule.isDue(partition, nowMillis)) {
      partition += shard.share().shards();
    }
    if (partition >= table.partitions()) {
      endPass();
    } else if (reaper.isBusy() || elements.upkeep().hasSweepBacklog()) {
      shard.loop().schedule(BUSY_MILLIS, this::step);
    } else {
      pass.awaitTurn(() -> readSlice(table.partitions()));
    }
  }

  private void readSlice(int partitions) {
    long nowMillis = shard.hybrid().expiry().nowMillis();
    if (from == null) {
      schedule.onWalkBegun(partition, nowMillis);
      Long before = reapedNanos.get(partition);
      long floorNanos = deadRows.floorMillis() * 1_000_000;
      reapsPartition =
          (before == null || shard.clock().monotonicNanos() - before >= floorNanos)
              && !reaper.isReaping(partition);
    }
    walk.slice(
        partition,
        partitions,
        from,
        isHurrying ? HURRIED_SLICE : Walker.SLOW_SLICE,
        stored -> isToBeSeen(stored.row(), nowMillis),
        this::onSlice);
  }

  private boolean isToBeSeen(Row row, long nowMillis) {
    return ReapableRows.isBare(row) || deadRows.of(row, nowMillis) != DeadRows.Fate.KEEP;
  }

  /** Whether a pass over all that was due has begun and ended after this time. */
  boolean hasWalkedAllSince(long nanos) {
    return endedPassBegunNanos - nanos > 0;
  }

  /** By this pass and the one before; from any thread. */
  boolean hasDueTombstones() {
    return hasDueTombstones;
  }

  private void endPass() {
    hasDueTombstones = hasPassFoundTombstones;
    hasPassFoundTombstones = false;
    endedPassBegunNanos = passBegunNanos;
    long tookMillis =
        TimeUnit.NANOSECONDS.toMillis(shard.clock().monotonicNanos() - passBegunNanos);
    shard
        .loop()
        .schedule(Math.max(PAUSE_MILLIS, deadRows.passMillis() - tookMillis), this::beginPass);
  }

  private void onSlice(RowWalk.Slice slice) {
    pass.onRead(slice.rows(), slice.bytes());
    long nowMillis = shard.hybrid().expiry().nowMillis();
    TreeMap<Integer, ReapableRows> toReap = new TreeMap<>();
    // One for the slice itself: a change may be stored before the next one is counted.
    changing = 1 + slice.collections().size();
    garbage = 0;
    int sliceRows = slice.rows();
    afterSlice = slice.next() == null ? () -> endWalk(sliceRows) : () -> pause(sliceRows);
    slice.collections().forEach((key, head) -> elements.upkeep().tend(key, head, this::onTended));
    for (RowWalk.Found found : slice.found()) {
      look(found, nowMillis, toReap);
    }
    if (reapsPartition && !toReap.isEmpty()) {
      reapedNanos.put(partition, shard.clock().monotonicNanos());
      toReap.forEach(this::reap);
    }
    int sliceOf = partition;
    from = slice.next();
    partition = slice.next() == null ? sliceOf + shard.share().shards() : sliceOf;
    if (slice.unfinished() != null) {
      skipIfNothingIsDue(slice.unfinished());
    }
    onChanged();
  }

  /** A collection is at rest only once its index is stored as it was seen. */
  private void endWalk(int sliceRows) {
    rows.then(
        Durability.BUFFERED,
        () -> {
          schedule.onWalkEnded();
          pause(sliceRows);
        });
  }

  private void pause(int sliceRows) {
    hasPassFoundGarbage |= garbage > 0;
    isHurrying = garbage > 0 && garbage * ROWS_PER_GARBAGE >= sliceRows;
    // An idle node makes no garbage.
    boolean isIdle = !schedule.takeWasWritten() && !hasPassFoundGarbage;
    pass.rest(
        isHurrying ? Walker.Pace.HURRIED : isIdle ? Walker.Pace.IDLE : Walker.Pace.SLOW,
        this::step);
  }

  private void reap(int copies, ReapableRows reapable) {
    int count = reapable.size();
    garbage += reaper.reap(partition, copies, reapable, false) ? count : 0;
  }

  private void onTended(long leaving, long dueMillis) {
    schedule.onTended(dueMillis);
    garbage += leaving;
    onChanged();
  }

  private void skipIfNothingIsDue(Key collection) {
    if (schedule.coversTombstones(elements.packChangedNanos(collection))) {
      from = StorageKey.afterKeyOf(collection);
      return;
    }
    changing++;
    elements.isAllLive(
        collection,
        isAllLive -> {
          from = isAllLive ? StorageKey.afterKeyOf(collection) : from;
          onChanged();
        });
  }

  private void look(RowWalk.Found found, long nowMillis, TreeMap<Integer, ReapableRows> toReap) {
    Row row = found.row().row();
    Owners owners = shard.ring().ownersOf(found.id());
    int copies = owners.copies();
    int place = owners.ownPlace();
    schedule.onSeen(found.id(), row);
    DeadRows rules = shard.ring().isCached(found.id()) ? deadRows.inCache() : deadRows;
    switch (rules.of(row, nowMillis)) {
      case KEEP -> {}
      case STRIP -> removeValues(found.id(), nowMillis);
      case DROP -> {
        if (remover.mayDrop(found.id(), row) || deadRows.hasBytesToStrip(row, nowMillis)) {
          removeValues(found.id(), nowMillis);
        }
      }
      case REAP -> {
        long later = (long) place * FLOORS_PER_OWNER * deadRows.floorMillis();
        boolean due = place >= 0 && rules.of(row, nowMillis - later) == DeadRows.Fate.REAP;
        if (due) {
          hasPassFoundTombstones = true;
          hasDueTombstones = true;
          toReap.computeIfAbsent(copies, n -> new ReapableRows()).put(found.id(), row);
        }
      }
    }
  }

  private void removeValues(EntryId entry, long nowMillis) {
    changing++;
    garbage++;
    rows.update(
        List.of(entry),
        // The removal may owe an event. The expiry index brings the key up again.
        before ->
            entry instanceof Key && isAnnouncingBusy.getAsBoolean()
                ? before
                : List.of(remover.remove(entry, before.get(0), nowMillis)),
        Durability.BUFFERED,
        this::onChanged);
  }

  private void onChanged() {
    changing--;
    if (changing == 0) {
      afterSlice.run();
    }
  }
}
