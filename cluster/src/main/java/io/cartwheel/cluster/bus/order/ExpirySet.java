package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.ring.EntryId;
import org.jspecify.annotations.NullMarked;

/**
 * A set of expiries, each a key with a deadline, in a fixed amount of memory. It is a
 * set-associative table of 64-bit hashes, which is allocated on first use. Pure; for one thread.
 */
@NullMarked
public final class ExpirySet {
  /** With so many, hardly any bucket is full while the table is a third full. */
  private static final int WAYS = 16;

  private static final long FREE = 0;

  private final int buckets;

  /** Each bucket has its newest entry first, and its free slots last. */
  private long[] slots = {};

  private int size;

  public ExpirySet(long maxBytes) {
    long fitting = Math.min(maxBytes / Long.BYTES, Integer.MAX_VALUE) / WAYS;
    this.buckets = (int) Math.max(1, fitting);
  }

  boolean isEmpty() {
    return size == 0;
  }

  boolean contains(EntryId key, long expiryMillis) {
    return slotOf(hashOf(key, expiryMillis)) >= 0;
  }

  /** Whether {@link #add} would displace no other entry. */
  boolean hasRoomFor(EntryId key, long expiryMillis) {
    return size == 0 || slots[bucketOf(hashOf(key, expiryMillis)) + WAYS - 1] == FREE;
  }

  /** Returns whether the entry is new. It displaces the oldest one of a full bucket. */
  public boolean add(EntryId key, long expiryMillis) {
    long hash = hashOf(key, expiryMillis);
    if (slotOf(hash) >= 0) {
      return false;
    }
    if (slots.length == 0) {
      slots = new long[buckets * WAYS];
    }
    int first = bucketOf(hash);
    size += slots[first + WAYS - 1] == FREE ? 1 : 0;
    System.arraycopy(slots, first, slots, first + 1, WAYS - 1);
    slots[first] = hash;
    return true;
  }

  /** Returns whether the entry was there. */
  boolean remove(EntryId key, long expiryMillis) {
    long hash = hashOf(key, expiryMillis);
    int slot = slotOf(hash);
    if (slot >= 0) {
      int last = bucketOf(hash) + WAYS - 1;
      System.arraycopy(slots, slot + 1, slots, slot, last - slot);
      slots[last] = FREE;
      size--;
    }
    return slot >= 0;
  }

  private int slotOf(long hash) {
    int first = bucketOf(hash);
    for (int slot = first; size > 0 && slot < first + WAYS && slots[slot] != FREE; slot++) {
      if (slots[slot] == hash) {
        return slot;
      }
    }
    return -1;
  }

  private int bucketOf(long hash) {
    return Math.floorMod(hash >>> Integer.SIZE, buckets) * WAYS;
  }

  /** Fibonacci hashing, whose high bits depend on all bits of its input. */
  private static long hashOf(EntryId key, long expiryMillis) {
    long golden = 0x9E3779B97F4A7C15L;
    long hash = (((expiryMillis * golden + key.database()) * golden) ^ key.hash()) * golden;
    return hash == FREE ? 1 : hash;
  }
}
