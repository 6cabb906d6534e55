package io.cartwheel.cluster.replica.expiry;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.Summarizer;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps an entry in the {@link TimingWheel} for every key that expires, due no later than the key.
 * On the shard's loop only.
 *
 * <p>A write that postpones an expiry by a little, as when a session is refreshed, adds no entry:
 * the existing one comes early and is {@linkplain #postpone postponed} then. "A little" is the
 * row's {@linkplain #windowStart window}. An entry from before the window is obsolete, because a
 * later write has added another one, and it is discarded when it comes.
 *
 * <p>A clean stop saves the entries that are only in memory. Otherwise the next start rebuilds the
 * index from the rows, and the entries of the last process serve until then. It is also rebuilt
 * when it is mostly obsolete, as after many keys with a long time to live were deleted.
 */
public final class ExpiryIndex implements RowListener, Summarizer {
  /** Less garbage is not worth a rebuild. */
  private static final long MIN_GARBAGE_BYTES = 256 << 10;

  /** A rebuild reads all rows, so it waits until the garbage is one part in this many of them. */
  private static final int ROW_BYTES_PER_GARBAGE_BYTE = 16;

  private final Shard shard;
  private final RowStore rows;
  private final RowSurvey survey;
  private final TimingWheel wheel;
  private final int partitions;
  private boolean isRebuilding = true;

  /** The partitions of which this generation's survey has taken the snapshot. */
  private final BitSet counted = new BitSet();

  /** Those of them that it has read to the end. */
  private final BitSet indexed = new BitSet();

  /** Entries that the wheel has let go, and whose rows may not have been visited yet. */
  private List<Due> unvisited = List.of();

  /** The last process's entries that were only in memory, until the node starts. */
  private List<Due> restored = List.of();

  /** What one entry for each expiring key would take. */
  private long neededBytes;

  /** The size of all rows at the last rebuild. */
  private long rowBytes;

  private long addedByWrites;

  /**
   * Registers with the rows. The caller has it take part in the first survey.
   *
   * @param partitions how many the ring has
   */
  public ExpiryIndex(Shard shard, int partitions, Disk disk, RowStore rows, RowSurvey survey) {
    this.shard = shard;
    this.rows = rows;
    this.survey = survey;
    this.wheel = new TimingWheel(shard, disk, rows);
    this.partitions = partitions;
    rows.maintain(wheel);
    rows.listen(this);
  }

  /**
   * The earliest time of an entry that stands for this row: its expiry, rounded down by at most
   * half of its time to live.
   */
  private static long windowStart(Row row, long expiryMillis) {
    long ttlMillis = expiryMillis - HybridClock.millisOf(row.latestTime());
    return expiryMillis & -Long.highestOneBit(Math.max(1, ttlMillis / 2));
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (!(id instanceof Key key) || !(before.row().mayExpire() || after.row().mayExpire())) {
      return;
    }
    long was = Lifetimes.firstMillis(before.row());
    long is = Lifetimes.firstMillis(after.row());
    if ((was == Lifetimes.NEVER) != (is == Lifetimes.NEVER)
        && counted.get(key.partition(partitions))) {
      neededBytes += is == Lifetimes.NEVER ? -Due.sizeBytes(key) : Due.sizeBytes(key);
    }
    if (is == Lifetimes.NEVER) {
      return;
    }
    boolean isCovered =
        (was == is || (was < is && was > shard.hybrid().expiry().nowMillis()))
            && windowStart(after.row(), is) <= windowStart(before.row(), was);
    if (!isCovered) {
      addedByWrites++;
      wheel.add(new Due(key, is));
    }
  }

  /** Whether {@link #poll} has anything to read. */
  public boolean isDue() {
    return wheel.isDue();
  }

  /**
   * Removes some entries that are due, and hands them over in order of time. There may be none
   * although more are due. One call at a time.
   */
  public void poll(Consumer<List<Due>> then) {
    wheel.poll(entries -> {
      unvisited = entries.stream().filter(this::isOfThisShard).toList();
      then.accept(unvisited);
    });
  }

  /** The rows of all polled entries have been visited, and their changes committed. */
  public void onVisited() {
    unvisited = List.of();
  }

  /** The last process may have had another number of shards. */
  private boolean isOfThisShard(Due entry) {
    return shard.share().has(entry.key().partition(partitions));
  }

  /** An entry has come, and its row needs another visit at a later time. */
  public void postpone(Due entry, Row row, long untilMillis) {
    if (entry.atMillis() >= windowStart(row, Lifetimes.firstMillis(row))) {
      wheel.add(new Due(entry.key(), untilMillis));
    }
  }

  /** How many entries writes have added since the last call. */
  public long takeAddedByWrites() {
    long added = addedByWrites;
    addedByWrites = 0;
    return added;
  }

  /** To be called now and then. */
  public void rebuildIfMostlyGarbage() {
    long garbageBytes = wheel.generationBytes() - neededBytes;
    if (!isRebuilding
        && garbageBytes > Math.max(MIN_GARBAGE_BYTES, neededBytes)
        && garbageBytes > rowBytes / ROW_BYTES_PER_GARBAGE_BYTE) {
      isRebuilding = true;
      counted.clear();
      indexed.clear();
      neededBytes = 0;
      rowBytes = 0;
      wheel.beginGeneration();
      survey.start(List.of(this));
    }
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    counted.set(partition);
    return new PartitionSummary(partition);
  }

  private final class PartitionSummary implements RowSurvey.Summary {
    private final int partition;
    private final List<Due> found = new ArrayList<>();
    private long bytes;

    PartitionSummary(int partition) {
      this.partition = partition;
    }

    @Override
    public void add(EntryId id, Row row) {
      bytes += KeyedRow.sizeOf(id, row);
      long expiryMillis = Lifetimes.firstMillis(row);
      if (id instanceof Key key && expiryMillis != Lifetimes.NEVER) {
        found.add(new Due(key, expiryMillis));
      }
    }

    @Override
    public void afterSlice(Runnable next) {
      boolean hasAdded = !found.isEmpty();
      for (Due entry : found) {
        neededBytes += Due.sizeBytes(entry.key());
        wheel.add(entry);
      }
      found.clear();
      if (hasAdded && wheel.isBufferFull()) {
        rows.then(Durability.BUFFERED, next);
      } else {
        next.run();
      }
    }

    @Override
    public void complete() {
      rowBytes += bytes;
      indexed.set(partition);
      endRebuildIfComplete();
    }
  }

  private void endRebuildIfComplete() {
    if (isRebuilding
        && !indexed.isEmpty()
        && indexed.cardinality() == shard.share().size(partitions)) {
      wheel.flush();
      wheel.dropOldGenerations(() -> isRebuilding = false);
    }
  }

  @Override
  public String name() {
    return "expiries";
  }

  @Override
  public boolean knows(int partition) {
    return indexed.get(partition);
  }

  /** A rebuild goes on after the start. Its unfinished partition gets some entries twice. */
  @Override
  public boolean save(int piece, ByteWriter out) {
    out.writeBoolean(isRebuilding).writeBytes(indexed.toByteArray());
    wheel.write(out.writeLong(neededBytes).writeLong(rowBytes));
    unvisited.forEach(entry -> entry.write(out));
    restored.forEach(entry -> entry.write(out));
    return true;
  }

  @Override
  public void restore(int piece, ByteReader in) {
    isRebuilding = in.readBoolean();
    indexed.or(BitSet.valueOf(in.readBytes()));
    counted.or(indexed);
    neededBytes = in.readLong();
    rowBytes = in.readLong();
    wheel.read(in);
    restored = new ArrayList<>();
    while (in.remaining() > 0) {
      restored.add(Due.read(in));
    }
  }

  @Override
  public void onStart() {
    restored.forEach(wheel::add);
    restored = List.of();
    endRebuildIfComplete();
  }
}
