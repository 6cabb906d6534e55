package io.cartwheel.cluster.request;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.EntryId;
import java.util.List;
import java.util.function.Supplier;

/**
 * Observes the requests that one shard coordinates, for messages, keyspace notifications, client
 * tracking and blocked clients. On the shard's loop only.
 */
public interface RequestEvents {
  /**
   * Whether any node subscribes to key events. If not, writes skip creating them. From any thread.
   */
  boolean areWanted();

  /** A name for the messages of a result, which may go unused. */
  Receipt newReceipt();

  /** As {@link ClusterBus.Listener#isBacklogFull}. */
  boolean isBacklogFull();

  /**
   * A write of this shard is about to change a key that it has found expired, in a row that lacks
   * no acknowledged write. Called before {@link #onStamped}, and only if events {@link #areWanted}.
   */
  void onFoundExpired(EntryId key, long expiryMillis);

  /** A write has changed these keys, as one step at this shard. */
  Publication onStamped(Publication.Content content, List<? extends EntryId> changed);

  /**
   * An attempt of this shard has run its transactions, and is going to validate and commit them.
   */
  Publication onRun(Publication.Content content, Supplier<List<Publication.ChangedKey>> changed);

  /** Whether anything is still to be published, or a client's node has yet to hear that it was. */
  boolean isPublishing();

  /**
   * A read is about to be answered by fallbacks alone: owners may know better, and will never see a
   * change for it.
   */
  void onReadWithoutOwners(EntryId entry);

  /** Who waits for the keys of this shard. */
  BlockingQueues lines();
}
