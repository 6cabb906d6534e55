package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.PackSummary;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;

/** Is told of every staged change, in the step that makes it. */
public interface RowListener {
  /**
   * A row changes. A packed element is reported only while the listener {@link #needsElements}.
   *
   * @param before its values may have been left out
   */
  void onStaged(EntryId id, StoredRow before, StoredRow after);

  /** A pack changes; its head has been reported as a row. */
  default void onPackStaged(Key key, PackSummary summary) {}

  /** Whether it must see each element that changes in the key's pack, which takes decoding. */
  default boolean needsElements(Key key) {
    return false;
  }

  /** These rows are about to be staged, as for {@code RowStore.expect}. */
  default void onExpected(List<? extends EntryId> ids, int from, int to) {}
}
