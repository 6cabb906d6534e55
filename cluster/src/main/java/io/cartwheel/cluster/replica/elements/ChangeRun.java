package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.message.ElementState;
import io.cartwheel.cluster.version.Row;
import java.util.function.LongSupplier;

/**
 * Counts the changes of a key's elements, and names each run of changes by a single actor, as
 * {@link ElementState} reports them. Forgetting it is safe: a new one starts a new run, which at
 * worst makes a peer compare elements. On the shard's loop only.
 */
final class ChangeRun {
  private final LongSupplier names;
  private long name;
  private long actor;
  private long changes;

  /**
   * @param names unique across all nodes
   */
  ChangeRun(LongSupplier names) {
    this.names = names;
    this.name = names.getAsLong();
  }

  /** An element's row has changed. */
  void onStaged(Row after) {
    long writer = after.count() == 1 ? after.sibling(0).actor() : 0;
    if (writer == 0 || writer != actor) {
      name = names.getAsLong();
      actor = writer;
    }
    changes++;
  }

  ElementState state(long digest) {
    return new ElementState(digest, name, actor, changes);
  }
}
