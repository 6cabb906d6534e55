package io.cartwheel.cluster.request;

import org.jspecify.annotations.NullMarked;

/**
 * The client that waits for a request. While this node stands still, the client can give up, and
 * write a newer value at another node. The cluster therefore asks before each attempt that could
 * undo that value. Safe for use by all threads.
 */
@NullMarked
public interface Caller {
  /** The caller of a write that goes on whatever becomes of its client. */
  Caller NONE = new Caller() {};

  /** Whether the client is known to have given its commands up. Once true, it stays true. */
  default boolean isAbandoned() {
    return false;
  }

  /**
   * Whether {@link #isAbandoned} can be trusted from now on. After a pause it cannot, until the
   * node has read its clients' sockets.
   */
  default boolean isUpToDate() {
    return true;
  }

  /**
   * Runs the task, on any thread, once those sockets have been read. The task must not wait again,
   * or a node that is paused all the time would finish no write.
   */
  default void whenUpToDate(Runnable task) {
    task.run();
  }

  /** The request has spent at most the last so many nanoseconds behind another client's work. */
  default void onHeldUp(long nanos) {}

  /** The write, whose result follows, has given blocked clients something to take. */
  default void onWoken(WakeUp wakeUp) {}

  /** Whether a read should take a path that can report {@link #onReadUnchanged}. */
  default boolean overlapsReads() {
    return false;
  }

  /** What a read of one key has found was already committed when the read began. */
  default void onReadUnchanged() {}
}
