package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.cluster.ring.EntryId;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of a fixed size that any thread can read without a lock, because its chains are
 * immutable. Writers must exclude each other. It cannot be iterated over, so no order of threads or
 * hashes can leak into a simulation.
 */
final class SharedIndex<V> {
  private static final int MAX_BUCKETS = 1 << 16;

  private record Link<V>(EntryId id, V value, @Nullable Link<V> next) {}

  private final AtomicReferenceArray<@Nullable Link<V>> buckets;

  SharedIndex(long expectedEntries) {
    int least = (int) Math.max(1, Math.min(expectedEntries, MAX_BUCKETS));
    this.buckets = new AtomicReferenceArray<>(Integer.highestOneBit(2 * least - 1));
  }

  @Nullable V get(EntryId id) {
    for (Link<V> link = buckets.get(bucketOf(id)); link != null; link = link.next) {
      if (link.id.equals(id)) {
        return link.value;
      }
    }
    return null;
  }

  /** The id must not be in the table. */
  void add(EntryId id, V value) {
    int bucket = bucketOf(id);
    buckets.set(bucket, new Link<>(id, value, buckets.get(bucket)));
  }

  void remove(EntryId id) {
    int bucket = bucketOf(id);
    Link<V> kept = null;
    for (Link<V> link = buckets.get(bucket); link != null; link = link.next) {
      kept = link.id.equals(id) ? kept : new Link<>(link.id, link.value, kept);
    }
    buckets.set(bucket, kept);
  }

  private int bucketOf(EntryId id) {
    return (int) RecordCache.mix(id.hash()) & (buckets.length() - 1);
  }
}
