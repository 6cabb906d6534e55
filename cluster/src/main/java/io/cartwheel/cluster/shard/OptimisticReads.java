package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard's keys, for transactions that read without a lock and validate later. A head from here
 * has a mint only if this node still has all that it has written under that actor.
 */
public interface OptimisticReads {
  /**
   * All rows of an absent key, a string or a packed collection; from any thread. They may be stale.
   *
   * @return null if the key has to be opened on its shard's loop
   */
  @Nullable PackBase peek(Key key);

  /** The same keys for readers that never lock. */
  SmallKeys small();

  /** Which collections this node packs; from any thread. */
  Pack.Limits packing();

  /**
   * Tells the key's head, perhaps without values, and its {@link
   * io.cartwheel.cluster.collection.KeyDigest}, once these are committed. On the shard's loop.
   */
  void readDigest(Key key, ObjLongConsumer<StoredRow> reader, Runnable onOverloaded);
}
