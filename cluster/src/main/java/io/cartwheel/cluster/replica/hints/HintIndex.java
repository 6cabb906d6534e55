package io.cartwheel.cluster.replica.hints;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.ring.StorageKey;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What one shard keeps for one node. On the shard's loop only, except where noted. */
final class HintIndex {
  /**
   * A hint as it is in memory.
   *
   * @param addition when it was last asked for, by a number that only grows
   * @param isBrought whether the target has what it was asked for
   */
  record Kept(HintKey.Hint hint, long addition, boolean isBrought) {
    private static final int BYTES = Long.BYTES + Integer.BYTES + Long.BYTES + 1;

    private byte[] encode() {
      return ByteBuffer.allocate(BYTES)
          .putLong(hint.createdMillis())
          .putInt(hint.bytes())
          .putLong(addition)
          .put((byte) (isBrought ? 1 : 0))
          .array();
    }

    private static Kept decode(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Kept(new HintKey.Hint(in.getLong(), in.getInt()), in.getLong(), in.get() != 0);
    }
  }

  private final StorageKeyMap hints = new StorageKeyMap(Kept.BYTES);

  private final Share share;
  private final int partitions;
  private final AtomicIntegerArray byPartition;

  /** How many of them have not been {@linkplain #onBrought brought}. */
  private final AtomicIntegerArray missed;

  private long bytes;

  HintIndex(Share share, int partitions) {
    this.share = share;
    this.partitions = partitions;
    this.byPartition = new AtomicIntegerArray(share.size(partitions));
    this.missed = new AtomicIntegerArray(share.size(partitions));
  }

  /** About how many bytes all take, foreign rows included. */
  long bytes() {
    return bytes;
  }

  int size() {
    return hints.size();
  }

  @Nullable Kept get(EntryId id) {
    byte[] kept = has(id.partition(partitions)) ? hints.get(StorageKey.of(id)) : null;
    return kept == null ? null : Kept.decode(kept);
  }

  /** As {@link HintTable#next}. */
  @Nullable EntryId next(@Nullable EntryId last) {
    StorageKey next = hints.next(last == null ? null : StorageKey.of(last));
    return next == null ? null : StorageKey.entryAt(next.bytes());
  }

  /** When the oldest hint was made; looks at every one. */
  long oldestMillis() {
    long[] oldest = {Long.MAX_VALUE};
    hints.forEachValue(
        kept -> oldest[0] = Math.min(oldest[0], Kept.decode(kept).hint.createdMillis()));
    return oldest[0];
  }

  /** Shows the hints of a partition in their order; they must not change meanwhile. */
  void forEachIn(int partition, BiConsumer<EntryId, Kept> reader) {
    StorageKey end = StorageKey.endOf(partition, partitions);
    StorageKey storageKey = hints.next(StorageKey.startOf(partition, partitions));
    for (;
        storageKey != null && storageKey.compareTo(end) < 0;
        storageKey = hints.next(storageKey)) {
      EntryId id = Objects.requireNonNull(StorageKey.entryAt(storageKey.bytes()));
      reader.accept(id, Objects.requireNonNull(get(id)));
    }
  }

  /**
   * Puts a hint in place of what was there.
   *
   * @param before as {@link #get} has returned it
   */
  void put(EntryId id, @Nullable Kept before, Kept after) {
    hints.put(StorageKey.of(id), after.encode());
    // In this order: another thread must not see a partition without hints in between.
    count(id, after, 1);
    if (before != null) {
      count(id, before, -1);
    }
  }

  /** The target has what a hint was asked for, unless it has been asked for more since. */
  void onBrought(EntryId id, long addition) {
    Kept kept = get(id);
    if (kept != null && kept.addition == addition && !kept.isBrought) {
      put(id, kept, new Kept(kept.hint, addition, true));
    }
  }

  /** Removes a hint; returns null if there was none. */
  HintKey.@Nullable Hint remove(EntryId id) {
    byte[] removed = hints.remove(StorageKey.of(id));
    if (removed == null) {
      return null;
    }
    Kept kept = Kept.decode(removed);
    count(id, kept, -1);
    return kept.hint;
  }

  private void count(EntryId id, Kept kept, int sign) {
    bytes += (long) sign * kept.hint.bytes();
    byPartition.addAndGet(placeOf(id), sign);
    missed.addAndGet(placeOf(id), kept.isBrought ? 0 : sign);
  }

  /**
   * Sets the bits of the partitions that have hints; from any thread.
   *
   * @param all whether those count, too, that have been brought
   */
  void mark(boolean all, byte[] bitmap) {
    AtomicIntegerArray counts = all ? byPartition : missed;
    for (int i = 0; i < counts.length(); i++) {
      if (counts.get(i) > 0) {
        int partition = share.partitionAt(i);
        bitmap[partition >> 3] |= (byte) (1 << (partition & 7));
      }
    }
  }

  /** Whether there is any hint; from any thread. */
  boolean hasAny() {
    return IntStream.range(0, byPartition.length()).anyMatch(i -> byPartition.get(i) > 0);
  }

  /** Whether a partition has any hint. */
  boolean has(int partition) {
    return byPartition.get(share.placeOf(partition)) > 0;
  }

  /** How many hints of a partition have not been brought. */
  int missed(int partition) {
    return missed.get(share.placeOf(partition));
  }

  private int placeOf(EntryId id) {
    return share.placeOf(id.partition(partitions));
  }
}
