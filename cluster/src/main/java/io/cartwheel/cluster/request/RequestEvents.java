package io.cartwheel.cluster.request;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.EntryId;
import java.util.List;

/**
 * Hears what the requests that one shard coordinates do, as far as others may have to be told. On
 * its loop only.
 */
public interface RequestEvents {
  /** Whether any node wants to hear of any; else none need be made. */
  boolean areWanted();

  /**
   * A write has been stamped.
   *
   * @return to be run when it has ended; nobody is told before
   */
  Runnable onStamped(List<? extends EntryId> entries, List<Update.Event> events);

  /**
   * A read is about to be answered by fallbacks alone: owners may know better, and will never see a
   * change for it.
   */
  default void onReadWithoutOwners(EntryId entry) {}

  /** Who waits for the keys of this shard. */
  default BlockingQueues lines() {
    return BlockingQueues.NONE;
  }
}
