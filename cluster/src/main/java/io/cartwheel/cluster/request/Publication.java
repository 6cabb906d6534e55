package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The keyspace events and messages of one write, or of one attempt at a batch of transactions. They
 * wait for its outcome, and then for the publications of earlier changes to its keys. On the
 * shard's loop only.
 */
@NullMarked
public interface Publication {
  /** Has nothing to publish. */
  Publication NONE = outcome -> {};

  enum Outcome {
    /** A write quorum has the changes, so everything is published. */
    STORED,
    /** The changes are made, but the client gets an error. Only the events are published. */
    UNCONFIRMED,
    /** The attempt is not known to have committed, so nothing is published. */
    ABANDONED
  }

  /**
   * @param keys those to which the events' indices refer
   * @param expiries those that an attempt has found in the keys that it changes, in order
   */
  record Content(
      List<? extends EntryId> keys,
      List<Update.Event> events,
      List<Expiry> expiries,
      List<Messages> messages) {
    public Content(
        List<? extends EntryId> keys, List<Update.Event> events, List<Messages> messages) {
      this(keys, events, List.of(), messages);
    }
  }

  /**
   * A command has found a key expired.
   *
   * @param eventsBefore how many of the events have happened earlier
   */
  record Expiry(Key key, long millis, int eventsBefore) {}

  /** The messages of one result. */
  record Messages(Receipt receipt, List<ChannelMessage> all) {}

  /**
   * A key that an attempt has changed.
   *
   * @param expiryMillis the deadline of what the key held before, if a command has found that
   *     expired; else {@code Lifetimes.NEVER}
   */
  record ChangedKey(Key key, NodeName coordinator, long expiryMillis) {}

  /** Any write may meet an expired key, so that alone is no reason to keep others from sharing. */
  default boolean hasMoreThanExpiries() {
    return false;
  }

  /** Only the first call counts. */
  void end(Outcome outcome);

  /**
   * Runs the task once all coordinators have given it its place, or it has ended. An attempt must
   * not commit before that.
   */
  default void whenPlaced(Runnable task) {
    task.run();
  }

  /** Runs the task at once, unless this publication is part of a long backlog. */
  default void whenBacklogAllows(Runnable task) {
    task.run();
  }
}
