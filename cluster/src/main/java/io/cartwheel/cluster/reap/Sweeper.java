package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.replica.elements.ElementShard;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Place;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Walks all rows of one shard again and again: strips rows, drops them, or hands them to the {@link
 * Reaper}. Slices are short and the pauses between them long, the longer the more time a slice has
 * taken: so this costs little whatever the rows are, and gives way when the machine is busy. A pass
 * over few rows is short; one over very many takes hours. A partition in which all rows were found
 * {@linkplain RowWalk#isLasting lasting} is left out until another kind is stored there, and so is
 * the rest of a collection without dead elements. On the shard's loop only.
 */
final class Sweeper implements RowStore.Listener {
  /**
   * The most that a slice reads; the pause after it is in proportion to how much of this it has
   * read.
   */
  private static final RowWalk.Limits SLICE = new RowWalk.Limits(512, 512 << 10);

  private static final long PAUSE_MILLIS = 50;

  /** A pause lasts at least this many times what the slice before it has taken, up to a bound. */
  private static final int YIELD = 50;

  private static final long MOST_PAUSE_MILLIS = 500;

  /**
   * The least time from the start of one pass to the next, or a quarter of the floor if that is
   * less.
   */
  private static final long PASS_MILLIS = 15_000;

  private static final int PASSES_PER_FLOOR = 4;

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
  private long sliceBegunNanos;
  private int partition;
  private @Nullable Place from;
  private long deadThisPass;
  private long deadLastPass;

  /** How many changes of the current slice are not stored yet. */
  private int changing;

  Sweeper(DeadRows deadRows, ReapPorts ports, Reaper reaper, ReapMetrics metrics) {
    this.shard = ports.shard();
    this.deadRows = deadRows;
    this.rows = ports.rows();
    this.walk = ports.walk();
    this.elements = ports.elements();
    this.reaper = reaper;
    this.metrics = metrics;
  }

  /** Starts the walks; called once. */
  void start() {
    rows.listen(this);
    passBegunNanos = shard.clock().monotonicNanos();
    shard.loop().schedule(passMillis(), this::beginPass);
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (!RowWalk.isLasting(id, after.row()) && !lasting.isEmpty()) {
      lasting.clear(shard.ring().requireTable().partitionOf(id));
    }
  }

  private long passMillis() {
    return Math.max(1, Math.min(PASS_MILLIS, deadRows.floorMillis() / PASSES_PER_FLOOR));
  }

  private void beginPass() {
    passBegunNanos = shard.clock().monotonicNanos();
    partition = shard.index();
    from = null;
    deadThisPass = 0;
    step();
  }

  private void step() {
    PartitionTable table = shard.ring().table();
    while (from == null && lasting.get(partition)) {
      partition += shard.share().shards();
    }
    if (table == null) {
      shard.loop().schedule(passMillis(), this::beginPass);
    } else if (partition >= table.partitions()) {
      endPass();
    } else if (reaper.isBusy()) {
      shard.loop().schedule(PAUSE_MILLIS, this::step);
    } else {
      long nowMillis = shard.hybrid().expiry().nowMillis();
      if (from == null) {
        lasting.set(partition);
        Long before = reapedNanos.get(partition);
        long floorNanos = deadRows.floorMillis() * 1_000_000;
        reapsPartition = before == null || shard.clock().monotonicNanos() - before >= floorNanos;
      }
      sliceBegunNanos = shard.clock().monotonicNanos();
      walk.slice(
          partition,
          table.partitions(),
          from,
          SLICE,
          stored -> isToBeSeen(stored.row(), nowMillis),
          this::onSlice);
    }
  }

  private boolean isToBeSeen(Row row, long nowMillis) {
    return deadRows.isDead(row, nowMillis) || deadRows.of(row, nowMillis) != DeadRows.Fate.KEEP;
  }

  private void endPass() {
    metrics.tombstones.inc(deadThisPass - deadLastPass);
    deadLastPass = deadThisPass;
    long tookMillis =
        TimeUnit.NANOSECONDS.toMillis(shard.clock().monotonicNanos() - passBegunNanos);
    shard.loop().schedule(Math.max(PAUSE_MILLIS, passMillis() - tookMillis), this::beginPass);
  }

  private void onSlice(RowWalk.Slice slice) {
    long tookNanos = shard.clock().monotonicNanos() - sliceBegunNanos;
    long nowMillis = shard.hybrid().expiry().nowMillis();
    TreeMap<Integer, Reaping.Rows> toReap = new TreeMap<>();
    // One for the slice itself: a change may be stored before the next one is counted.
    changing = 1 + slice.collections().size();
    slice.collections().forEach((key, head) -> elements.tend(key, head, this::onChanged));
    for (RowWalk.Found found : slice.found()) {
      look(found, nowMillis, toReap);
    }
    if (reapsPartition && !toReap.isEmpty()) {
      reapedNanos.put(partition, shard.clock().monotonicNanos());
      toReap.forEach((copies, reapable) -> reaper.reap(partition, copies, reapable));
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
    long pauseMillis =
        1
            + Math.max(
                PAUSE_MILLIS * slice.rows() / SLICE.rows(),
                PAUSE_MILLIS * Math.min(slice.bytes(), SLICE.bytes()) / SLICE.bytes());
    long yieldMillis =
        Math.min(MOST_PAUSE_MILLIS, TimeUnit.NANOSECONDS.toMillis(YIELD * tookNanos));
    int admittedMillis = shard.admission().pauseMillis();
    shard.loop().schedule(admittedMillis + Math.max(pauseMillis, yieldMillis), this::onChanged);
  }

  private void passOverIfLive(Key collection) {
    changing++;
    elements.isAllLive(
        collection,
        isAllLive -> {
          from = isAllLive ? Place.afterKeyOf(collection) : from;
          onChanged();
        });
  }

  private void look(RowWalk.Found found, long nowMillis, TreeMap<Integer, Reaping.Rows> toReap) {
    Row row = found.row().row();
    Owners owners = shard.ring().ownersOf(found.id());
    int copies = owners.copies();
    int place = owners.ownPlace();
    deadThisPass += deadRows.isDead(row, nowMillis) ? 1 : 0;
    switch (deadRows.of(row, nowMillis)) {
      case KEEP -> {}
      case STRIP -> change(found.id(), stored -> strip(stored, place, nowMillis));
      case DROP -> {
        // A row that only others own is not dropped before they have it.
        if (place >= 0) {
          change(found.id(), stored -> drop(stored, place, nowMillis));
        } else {
          change(found.id(), stored -> strip(stored, place, nowMillis));
        }
      }
      case REAP -> {
        long later = (long) place * FLOORS_PER_OWNER * deadRows.floorMillis();
        boolean due = place >= 0 && deadRows.of(row, nowMillis - later) == DeadRows.Fate.REAP;
        if (due) {
          toReap.computeIfAbsent(copies, n -> new Reaping.Rows()).put(found.id(), row);
        }
      }
    }
  }

  private void change(EntryId entry, UnaryOperator<StoredRow> step) {
    changing++;
    rows.update(
        List.of(entry),
        before -> List.of(step.apply(before.get(0))),
        Durability.BUFFERED,
        this::onChanged);
  }

  private void onChanged() {
    changing--;
    if (changing == 0) {
      step();
    }
  }

  private StoredRow strip(StoredRow stored, int place, long nowMillis) {
    Row stripped = deadRows.stripped(stored.row(), nowMillis);
    if (stripped.equals(stored.row())) {
      return stored;
    }
    metrics.stripped.inc();
    countExpired(place);
    return new StoredRow(stripped, stored.mint());
  }

  private StoredRow drop(StoredRow stored, int place, long nowMillis) {
    if (deadRows.of(stored.row(), nowMillis) != DeadRows.Fate.DROP) {
      return stored;
    }
    metrics.dropped.inc();
    boolean isStripped = deadRows.stripped(stored.row(), nowMillis).equals(stored.row());
    if (!isStripped) {
      countExpired(place);
    }
    return StoredRow.ABSENT;
  }

  private void countExpired(int place) {
    if (place == 0) {
      metrics.expired.inc();
    }
  }
}
