package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.EntryId;
import java.util.List;
/** Takes the events of the writes that one shard coordinates. On its loop only. */
public interface WriteEvents {
  /** Whether any node wants to hear of any; else none need be made. */
  boolean areWanted();

  /**
   * A write has been stamped.
   *
   * @return to be run when it has ended; nobody is told before
   */
  Runnable onStamped(List<? extends EntryId> entries, List<Update.Event> events);
}
