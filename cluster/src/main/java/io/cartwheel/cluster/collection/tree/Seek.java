package io.cartwheel.cluster.collection.tree;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A descent that has stopped at a missing page. Whoever has that page can {@linkplain
 * CountedTree#tryComplete complete} it, and so supply all the pages down to the leaf at once.
 *
 * @param key where it is heading; null if it is heading for a rank
 * @param rank among the items below that page; 0 if there is a key
 */
@NullMarked
public record Seek(long page, byte @Nullable [] key, long rank) {
  public static Seek toKey(long page, byte[] key) {
    return new Seek(page, key, 0);
  }

  public static Seek toRank(long page, long rank) {
    return new Seek(page, null, rank);
  }
}
