package io.cartwheel.cluster.replica.expiry;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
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
 * <p>The index is rebuilt from the rows by the survey at each start, so it needs neither a
 * migration nor to survive a crash; the entries of the last process serve until then. It is also
 * rebuilt when it is mostly obsolete, as after many keys with a long time to live were deleted.
 */
public final class ExpiryIndex implements RowStore.Listener, RowSurvey.Surveyor {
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

  /** The survey has taken the snapshots of the partitions up to this one. */
  private int surveyedUpTo = -1;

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
        && key.partition(partitions) <= surveyedUpTo) {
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
    wheel.poll(entries -> then.accept(entries.stream().filter(this::isOfThisShard).toList()));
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
      surveyedUpTo = -1;
      neededBytes = 0;
      rowBytes = 0;
      wheel.beginGeneration();
      survey.start(List.of(this));
    }
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    surveyedUpTo = partition;
    return new PartitionSummary(partition + shard.share().shards() >= partitions);
  }

  private final class PartitionSummary implements RowSurvey.Summary {
    private final boolean isLast;
    private final List<Due> found = new ArrayList<>();
    private long bytes;

    PartitionSummary(boolean isLast) {
      this.isLast = isLast;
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
      if (isLast) {
        wheel.flush();
        wheel.dropOldGenerations(() -> isRebuilding = false);
      }
    }
  }
}
