package io.cartwheel.cluster.collection.tree;

import com.dynatrace.hash4j.hashing.Hashing;

/**
 * What a tree holds under one key.
 *
 * @param time the tree finds the oldest items without looking at the others
 * @param tag any number; it counts for the digest
 */
public record Item(byte[] key, long time, long tag) {
  /** What it adds to the digests of the ranges that it is in; the same on all nodes. */
  public long hash() {
    return hash(key, 0, key.length, time, tag);
  }

  /** The same without an item, for a key within an array. */
  public static long hash(byte[] bytes, int keyAt, int keyBytes, long time, long tag) {
    return Hashing.xxh3_64()
        .hashLongLongLongToLong(
            Hashing.xxh3_64().hashBytesToLong(bytes, keyAt, keyBytes), time, tag);
  }
}
