package io.cartwheel.cluster.collection.tree;

import org.jspecify.annotations.Nullable;

/** A change of one item: down to its leaf, and with what it has done there up again. */
final class TreeEdit {
  final byte[] key;

  /** Null to remove what is there. */
  final @Nullable Item item;

  /** {@link Long#MAX_VALUE} for no item. */
  final long newTime;

  long oldTime = Long.MAX_VALUE;

  /** How many more items there are: 1, 0 or -1. */
  int count;

  /** By how much digests change. */
  long digest;

  /** Whether its leaf may have it already, and the branches above that may not. */
  private boolean isRepeated;

  /** As {@link CountedTree#redo}. */
  static TreeEdit again(byte[] key, @Nullable Item item) {
    TreeEdit change = new TreeEdit(key, item);
    change.isRepeated = true;
    return change;
  }

  TreeEdit(byte[] key, @Nullable Item item) {
    this.key = key;
    this.item = item;
    this.newTime = item == null ? Long.MAX_VALUE : item.time();
    this.count = item == null ? 0 : 1;
    this.digest = item == null ? 0 : item.hash();
  }

  /** There is an item under its key. */
  void onFound(long time, long hash) {
    oldTime = time;
    count--;
    digest ^= hash;
  }

  /** Whether it removes what is not there, so that no page is concerned. */
  boolean isInVain() {
    return item == null && count == 0 && !isRepeated;
  }
}
