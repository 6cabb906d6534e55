package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.replica.elements.ElementShard;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Walks all rows of one shard again and again, and hands dead rows to the {@link Reaper}. It also
 * catches what the prompt paths have missed: expired values, and elements of deleted collections.
 *
 * <p>While it finds little, slices are short and the pauses between them long, the longer the more
 * time a slice has taken: so it costs little, and a pass over very many rows takes hours. While it
 * finds much garbage it does not pause, so that garbage stays a bounded share of the rows however
 * fast it is made. A partition in which all rows were found {@linkplain RowWalk#isLasting lasting}
 * is left out until another kind is stored there, and so is the rest of a collection without dead
 * elements. On the shard's loop only.
 */
final class Sweeper implements RowStore.Listener {
  /**
   * The most that a slice reads; the pause after it is in proportion to how much of this it has
   * read.
   */
  private static final RowWalk.Limits SLICE = new RowWalk.Limits(512, 512 << 10);

  private static final long PAUSE_MILLIS = 50;

  /** The sweeper hurries after a slice in which at least one row in this many was garbage. */
  private static final int ROWS_PER_GARBAGE = 8;

  private static final RowWalk.Limits HURRIED_SLICE = new RowWalk.Limits(2_048, 512 << 10);

  /** How soon it looks again whether the reaper and the sweeps of elements take more work. */
  private static final long BUSY_MILLIS = 5;

  /** A pause lasts at least this many times what the slice before it has taken, up to a bound. */
  private static final int YIELD = 50;

  private static final long MAX_PAUSE_MILLIS = 500;

  /**
   * An idle node makes no garbage. While it finds none, all its shards together walk this many
   * times more slowly than one busy shard.
   */
  private static final int IDLE_SLOWDOWN = 5;

  /**
   * The first owner reaps a row; each further owner tries this many floors later, in case the first
   * does not have the row, or could not drop it everywhere.
   */
  private static final int FLOORS_PER_OWNER = 2;

  private final Shard shard;
  private final DeadRows deadRows;
  private final RowStore rows;
  private final RowWalk walk;
  private final ElementShard elements;
  private final Reaper reaper;
  private final ValueRemover remover;
  private final ReapMetrics metrics;

  /**
   * When rows were last handed to the reaper, by partition. Rows are not handed over one by one,
   * because each time costs all owners a sync.
   */
  private final TreeMap<Integer, Long> reapedNanos = new TreeMap<>();

  /** The partitions that have had only lasting rows since their last walks began. */
  private final BitSet lasting = new BitSet();

  private boolean reapsPartition;
  private long passBegunNanos;
  private long endedPassBegunNanos;
  private long sliceBegunNanos;
  private int partition;
  private @Nullable StorageKey from;
  private long deadThisPass;
  private long deadLastPass;

  private boolean isHurrying;
  private boolean wasWrittenSinceSlice;
  private boolean hasPassFoundGarbage;

  /** How many rows the current slice has set on their way out. */
  private long garbage;

  /** Runs when the changes of the current slice are stored. */
  private Runnable afterSlice = () -> {};

  /** How many changes of the current slice are not stored yet. */
  private int changing;

  Sweeper(DeadRows deadRows, ReapPorts ports, Reaper reaper, ReapMetrics metrics) {
    this.shard = ports.shard();
    this.deadRows = deadRows;
    this.rows = ports.rows();
    this.walk = ports.walk();
    this.elements = ports.elements();
    this.reaper = reaper;
    this.remover = new ValueRemover(deadRows, shard.ring(), metrics);
    this.metrics = metrics;
  }

  /** Starts the walks; called once. */
  void start() {
    rows.listen(this);
    passBegunNanos = shard.clock().monotonicNanos();
    endedPassBegunNanos = passBegunNanos;
    shard.loop().schedule(deadRows.passMillis(), this::beginPass);
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    wasWrittenSinceSlice = true;
    if (!RowWalk.isLasting(id, after.row()) && !lasting.isEmpty()) {
      lasting.clear(shard.ring().requireTable().partitionOf(id));
    }
  }

  private void beginPass() {
    passBegunNanos = shard.clock().monotonicNanos();
    partition = shard.index();
    from = null;
    deadThisPass = 0;
    hasPassFoundGarbage = false;
    step();
  }

  private void step() {
    PartitionTable table = shard.ring().table();
    while (from == null && lasting.get(partition)) {
      partition += shard.share().shards();
    }
    // Peers refuse a node whose clock is far ahead; alone, it would take live values for expired.
    boolean isClockChecked =
        shard.hybrid().expiry().isCompared() || !shard.ring().reachable().isEmpty();
    if (table == null || !isClockChecked) {
      shard.loop().schedule(deadRows.passMillis(), this::beginPass);
    } else if (partition >= table.partitions()) {
      endPass();
    } else if (reaper.isBusy() || elements.hasSweepBacklog()) {
      shard.loop().schedule(BUSY_MILLIS, this::step);
    } else {
      long nowMillis = shard.hybrid().expiry().nowMillis();
      if (from == null) {
        lasting.set(partition);
        Long before = reapedNanos.get(partition);
        long floorNanos = deadRows.floorMillis() * 1_000_000;
        reapsPartition =
            (before == null || shard.clock().monotonicNanos() - before >= floorNanos)
                && !reaper.isReaping(partition);
      }
      sliceBegunNanos = shard.clock().monotonicNanos();
      walk.slice(
          partition,
          table.partitions(),
          from,
          isHurrying ? HURRIED_SLICE : SLICE,
          stored -> isToBeSeen(stored.row(), nowMillis),
          this::onSlice);
    }
  }

  private boolean isToBeSeen(Row row, long nowMillis) {
    return deadRows.isDead(row, nowMillis) || deadRows.of(row, nowMillis) != DeadRows.Fate.KEEP;
  }

  /** Whether a whole pass has begun and ended after this time. */
  boolean hasWalkedAllSince(long nanos) {
    return endedPassBegunNanos - nanos > 0;
  }

  private void endPass() {
    endedPassBegunNanos = passBegunNanos;
    metrics.tombstones.inc(deadThisPass - deadLastPass);
    deadLastPass = deadThisPass;
    long tookMillis =
        TimeUnit.NANOSECONDS.toMillis(shard.clock().monotonicNanos() - passBegunNanos);
    shard
        .loop()
        .schedule(Math.max(PAUSE_MILLIS, deadRows.passMillis() - tookMillis), this::beginPass);
  }

  private void onSlice(RowWalk.Slice slice) {
    long tookNanos = shard.clock().monotonicNanos() - sliceBegunNanos;
    long nowMillis = shard.hybrid().expiry().nowMillis();
    TreeMap<Integer, ReapableRows> toReap = new TreeMap<>();
    // One for the slice itself: a change may be stored before the next one is counted.
    changing = 1 + slice.collections().size();
    garbage = 0;
    int sliceRows = slice.rows();
    long pauseMillis = pauseMillis(slice, tookNanos);
    afterSlice = () -> pause(sliceRows, pauseMillis);
    slice.collections().forEach((key, head) -> elements.tend(key, head, this::onTended));
    for (RowWalk.Found found : slice.found()) {
      look(found, nowMillis, toReap);
    }
    if (reapsPartition && !toReap.isEmpty()) {
      reapedNanos.put(partition, shard.clock().monotonicNanos());
      toReap.forEach(this::reap);
    }
    if (!slice.isAllLasting() || !slice.collections().isEmpty()) {
      lasting.clear(partition);
    }
    int sliceOf = partition;
    from = slice.next();
    partition = slice.next() == null ? sliceOf + shard.share().shards() : sliceOf;
    if (slice.unfinished() != null) {
      passOverIfLive(slice.unfinished());
    }
    onChanged();
  }

  private long pauseMillis(RowWalk.Slice slice, long tookNanos) {
    long byRows = PAUSE_MILLIS * Math.min(slice.rows(), SLICE.rows()) / SLICE.rows();
    long byBytes = PAUSE_MILLIS * Math.min(slice.bytes(), SLICE.bytes()) / SLICE.bytes();
    long byTime = Math.min(MAX_PAUSE_MILLIS, TimeUnit.NANOSECONDS.toMillis(YIELD * tookNanos));
    int slowdown =
        wasWrittenSinceSlice || hasPassFoundGarbage ? 1 : IDLE_SLOWDOWN * shard.share().shards();
    return Math.max(1 + slowdown * Math.max(byRows, byBytes), byTime);
  }

  private void pause(int sliceRows, long usualMillis) {
    wasWrittenSinceSlice = false;
    hasPassFoundGarbage |= garbage > 0;
    isHurrying = garbage > 0 && garbage * ROWS_PER_GARBAGE >= sliceRows;
    shard
        .loop()
        .schedule(isHurrying ? 0 : shard.admission().pauseMillis() + usualMillis, this::step);
  }

  private void reap(int copies, ReapableRows reapable) {
    int count = reapable.size();
    garbage += reaper.reap(partition, copies, reapable, false) ? count : 0;
  }

  private void onTended(long leaving) {
    garbage += leaving;
    onChanged();
  }

  private void passOverIfLive(Key collection) {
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
    deadThisPass += deadRows.isDead(row, nowMillis) ? 1 : 0;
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
        before -> List.of(remover.remove(entry, before.get(0), nowMillis)),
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
