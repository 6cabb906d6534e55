package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import org.jspecify.annotations.Nullable;

/**
 * The part of a key's snapshot that is in memory, for threads other than its shard's loop. Null
 * means that the loop must be asked.
 */
public interface SharedSnapshot {
  @Nullable Page copyOfPage(long number);

  /** The row of an element that the snapshot's index has. */
  @Nullable Row row(EntryId id);
}
