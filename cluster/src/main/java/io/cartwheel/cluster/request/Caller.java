package io.cartwheel.cluster.request;

import org.jspecify.annotations.NullMarked;

/**
 * The client that waits for a write. While this node stands still, the client can give up, and
 * write a newer value at another node. The cluster therefore asks before each attempt that could
 * undo that value. Safe for use by all threads.
 */
@NullMarked
public interface Caller {
  /** The caller of a write that goes on whatever becomes of its client. */
  Caller NONE =
      new Caller() {
        @Override
        public boolean isAbandoned() {
          return false;
        }

        @Override
        public boolean isUpToDate() {
          return true;
        }

        @Override
        public void whenUpToDate(Runnable task) {
          task.run();
        }
      };

  /** Whether the client is known to have given its commands up. Once true, it stays true. */
  boolean isAbandoned();

  /**
   * Whether {@link #isAbandoned} can be trusted from now on. After a pause it cannot, until the
   * node has read its clients' sockets.
   */
  boolean isUpToDate();

  /**
   * Runs the task, on any thread, once those sockets have been read. The task must not wait again,
   * or a node that is paused all the time would finish no write.
   */
  void whenUpToDate(Runnable task);
}
