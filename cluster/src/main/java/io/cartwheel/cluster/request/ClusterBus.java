package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * How a front end tells the clients of all nodes something, and hears what happens to keys. Methods
 * may be called from any thread; whatever they call back runs on one of this node's loops.
 *
 * <p>Between two nodes that reach each other, directly or through one member, a notice arrives
 * once, and in order. Nothing is kept for a node that cannot be reached, but it learns later what
 * it has missed.
 */
public interface ClusterBus {
  /** The number of the event that a key has expired; the front end numbers all others. */
  int EXPIRED = 0;

  /** The numbers of the events that a key is deleted, and that elements of it have expired. */
  int DELETED = 3;

  int ELEMENTS_EXPIRED = 17;

  /** A cache has evicted a key. */
  int EVICTED = 64;

  /** Replaces a count of clients if this node was cut off before the others had the message. */
  int UNCONFIRMED = -1;

  /** Replaces a count of clients if this node was already cut off, and has published nothing. */
  int REFUSED = -2;

  /**
   * A node's place, from 0, among so many places, which are at least as many as the members and
   * gateways.
   */
  record NodeRank(int index, int nodes) {}

  /** This node's place, which no other has unless a node has just come or gone. */
  default NodeRank rank() {
    return new NodeRank(0, 1);
  }

  /** Sets who hears what arrives; until then it reaches nobody. */
  void listen(Listener listener);

  /**
   * Brings a message to all nodes that can be reached, this one too. Those of one thread keep their
   * order.
   *
   * @param done told how many clients it has reached, {@link #UNCONFIRMED} or {@link #REFUSED}; the
   *     caller bounds what is under way until then
   */
  void publish(byte[] channel, byte[] payload, boolean sharded, LongConsumer done);

  /**
   * Waits until the messages of a {@link Publishing} result have arrived. Only a cluster issues
   * receipts.
   *
   * @param done told how many clients each message has reached, or that the publisher has failed
   */
  default void awaitPublished(
      Receipt receipt, List<ChannelMessage> messages, Consumer<Result<List<Integer>>> done) {
    throw new IllegalStateException("this bus has issued no receipt");
  }

  /**
   * Called after each new subscription, which {@link Listener#hasSubscribers} must already show.
   * Further calls only wait.
   *
   * @param done run when all nodes that can be reached send their messages to this one
   */
  default void announceSubscriber(Runnable done) {
    done.run();
  }

  /**
   * Says what this node wants to hear of from now on.
   *
   * @param events a bit for the number of each, modulo 64; so the listener may hear of more
   * @param prefixes of the keys of which it wants every change
   * @param done run when all nodes know that can be reached
   */
  void want(long events, List<byte[]> prefixes, Runnable done);

  /**
   * Asks to be told once when a key changes or expires. The key may have been read already.
   *
   * @param readMillis the instant of that read: an expiry after it is reported even if it is past
   * @param done run when the key may be read: should what is read after this go out of date, the
   *     listener will have been told so after this call began
   */
  void track(Key key, long readMillis, Runnable done);

  /** Tells the nodes that want it of an event that is not a write's. Cheap if none does. */
  void raise(Key key, int event);

  /** The arguments of {@link Listener#onChanged(EntryId, RequestId)}. */
  record Change(EntryId key, @Nullable RequestId writer) {}

  /** Hears what arrives; called on any loop, and must not block. */
  interface Listener {
    /** Whether there is memory for another message or event. If not, its sender waits. */
    default boolean admitsMessage() {
      return true;
    }

    /** Whether any client has subscribed to anything. If not, other nodes send no messages. */
    default boolean hasSubscribers() {
      return true;
    }

    /**
     * Messages for this node were lost. Closes their subscribers, and returns how many those were.
     *
     * @param isAnyChannel whether other channels than the listed ones may have lost messages
     * @param hasEvents whether keyspace events were lost
     */
    default int onMissed(List<byte[]> channels, boolean isAnyChannel, boolean hasEvents) {
      return 0;
    }

    /** Returns how many clients the message goes to. */
    default int onPublished(byte[] channel, byte[] payload, boolean sharded) {
      return 0;
    }

    /**
     * Something has happened to a key; after a write, reads see it by now.
     *
     * @param isOwn whether it happened at this node
     */
    default void onEvent(EntryId key, int event, boolean isOwn) {}

    /**
     * What was read of a key may be out of date.
     *
     * @param writer the request that alone has changed it, as {@link Update#onNamed} was told; or
     *     null
     */
    default void onChanged(EntryId key, @Nullable RequestId writer) {}

    /** The same for several keys: those of one write, or of a burst such as a flush. */
    default void onChanged(List<Change> changes) {
      changes.forEach(change -> onChanged(change.key(), change.writer()));
    }

    /**
     * The places with these tickets are called, see {@link
     * io.cartwheel.cluster.collection.BlockingQueues}.
     */
    default void onCalled(List<Long> tickets) {}

    /**
     * The blocked clients of a place that have arrived by this time may take their elements.
     *
     * @param done told, once they have had their turn, up to {@code count} arrivals as in the reply
     *     {@code Admitted}; from any thread
     */
    default void onAdmitted(
        long ticket, long admittedMicros, int count, Consumer<List<Long>> done) {
      done.accept(List.of());
    }

    /**
     * Whether anybody still relies on an earlier {@link #track} of this key. After a no, its owners
     * may forget the key until it is tracked again.
     */
    default boolean isTracking(EntryId key) {
      return true;
    }

    /** This node keeps so many more bytes of messages that it has to publish; fewer if negative. */
    default void onBacklog(long changeBytes) {}

    /** Whether those messages take so much memory that no further ones should be made here. */
    default boolean isBacklogFull() {
      return false;
    }

    /** Changes and calls may have gone untold: whatever was read may be out of date. */
    default void onLost() {}
  }
}
