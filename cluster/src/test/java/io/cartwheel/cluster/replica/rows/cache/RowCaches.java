package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.version.BlockLayout;
import org.jspecify.annotations.NullMarked;

/** Makes row caches that share no memory with others. */
@NullMarked
public final class RowCaches {
  private RowCaches() {}

  public static RowCache ofOnlyShard(long maxBytes, long moreVersionBytes) {
    return new RowCache(
        maxBytes,
        moreVersionBytes,
        0,
        new LargeRowCache(
            BlockLayout.DEFAULT, RowCache.wholeRowBytes(maxBytes), Unbounded.memory().caches()));
  }
}
