package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.replica.rows.PackedRecords;
import io.cartwheel.cluster.ring.Key;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A direct-mapped cache of decoded records, so that a hot pack is not decoded for every command. An
 * entry counts only if its bytes equal the stored ones, so it needs no invalidation. On the shard's
 * loop only.
 */
final class DecodedPacks {
  /** Few enough that the entries of other keys die young. */
  private static final int SLOTS = 128;

  /** About what a record's head and index take on the heap. */
  private static final int OVERHEAD_BYTES = 1_000;

  private final @Nullable PackRecord[] records = new PackRecord[SLOTS];
  private final long[] sizes = new long[SLOTS];
  private final PackedRecords stored;
  private final long maxBytes;
  private final LongConsumer onResized;
  private long sizeBytes;

  /**
   * @param onResized told by how many bytes the cache has grown
   */
  DecodedPacks(PackedRecords stored, long maxBytes, LongConsumer onResized) {
    this.stored = stored;
    this.maxBytes = maxBytes;
    this.onResized = onResized;
  }

  /** As {@link PackedRecords#read}; null also if the record has no fingerprint. */
  @Nullable PackRecord find(Key key) {
    PackRecord staged = stored.findStaged(key);
    return staged != null
        ? staged
        : stored.read(key, (bytes, from, length) -> get(key, bytes, from, length));
  }

  /** The same, but null for a record that is no pack. */
  @Nullable PackRecord findPack(Key key) {
    PackRecord staged = stored.findStaged(key);
    return staged != null
        ? staged
        : stored.read(
            key,
            (bytes, from, length) ->
                PackCodec.isPack(bytes, from, length) ? get(key, bytes, from, length) : null);
  }

  private @Nullable PackRecord get(Key key, byte[] bytes, int from, int length) {
    PackRecord cached = records[slotOf(key)];
    if (cached != null && cached.matches(bytes, from, length)) {
      return cached;
    }
    PackRecord copy = PackRecord.copyOf(bytes, from, length);
    if (copy != null) {
      put(key, copy);
    }
    return copy;
  }

  void put(Key key, PackRecord record) {
    int slot = slotOf(key);
    long bytes = OVERHEAD_BYTES + record.heapBytes();
    if (sizeBytes - sizes[slot] + bytes <= maxBytes) {
      set(slot, record, bytes);
    } else {
      set(slot, null, 0);
    }
  }

  /** Frees the record of a key that is no longer packed, so that its index gets the room. */
  void remove(Key key) {
    set(slotOf(key), null, 0);
  }

  private void set(int slot, @Nullable PackRecord record, long bytes) {
    long growth = bytes - sizes[slot];
    records[slot] = record;
    sizes[slot] = bytes;
    sizeBytes += growth;
    onResized.accept(growth);
  }

  private static int slotOf(Key key) {
    return Long.hashCode(key.hash()) & (SLOTS - 1);
  }
}
