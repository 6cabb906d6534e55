package io.cartwheel.storage;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * One pass over a store that gives the space of deleted and overwritten rows back to the file
 * system. It is cut into steps so that the caller can pause between them. It changes no row and
 * holds nothing between steps: reads and writes go on, and it may be dropped at any point.
 */
@FunctionalInterface
public interface Compaction {
  /** Has nothing to do. */
  Compaction NONE = () -> false;

  /**
   * Does the next piece of work, which may take seconds. From one thread at a time.
   *
   * @return whether there is more to do
   * @throws UnavailableException if it cannot be done now; the store is not broken
   */
  boolean step();

  /** Runs the parts one after the other. */
  static Compaction inOrder(List<Compaction> parts) {
    Queue<Compaction> left = new ArrayDeque<>(parts);
    return () -> {
      if (!left.isEmpty() && !left.element().step()) {
        left.remove();
      }
      return !left.isEmpty();
    };
  }

  /** A compaction of a single step. */
  static Compaction once(Runnable work) {
    return () -> {
      work.run();
      return false;
    };
  }
}
