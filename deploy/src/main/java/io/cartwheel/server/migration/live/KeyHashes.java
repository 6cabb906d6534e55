package io.cartwheel.server.migration.live;

import io.netty.util.collection.LongObjectHashMap;

/** A bounded set of keys. Only their 64-bit hashes are stored. */
final class KeyHashes {
  /** They take 48 MB. */
  private static final int MAX_KEYS = 2_000_000;

  private final LongObjectHashMap<Boolean> hashes = new LongObjectHashMap<>();

  /** Returns false if the set is full. */
  boolean tryAdd(KeyName key) {
    boolean hasRoom = hashes.size() < MAX_KEYS;
    if (hasRoom) {
      hashes.put(key.hash(), Boolean.TRUE);
    }
    return hasRoom;
  }

  void remove(KeyName key) {
    hashes.remove(key.hash());
  }

  boolean contains(KeyName key) {
    return !hashes.isEmpty() && hashes.containsKey(key.hash());
  }
}
