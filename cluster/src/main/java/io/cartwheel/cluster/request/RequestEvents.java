package io.cartwheel.cluster.request;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.EntryId;
import java.util.List;

/**
 * Observes the requests that one shard coordinates, for keyspace notifications, client tracking and
 * blocked clients. On the shard's loop only.
 */
public interface RequestEvents {
  /** Whether any node subscribes to key events. If not, writes skip creating them. */
  boolean areWanted();

  /**
   * A write has been stamped.
   *
   * @return publishes the events; to be run when the write has ended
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
