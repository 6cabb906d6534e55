package io.cartwheel.cluster.bus;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a task when a growing number of parts have all ended. For one thread. */
@NullMarked
final class Countdown {
  private int open;
  private @Nullable Runnable task;

  /** Adds a part; the result ends it. */
  Runnable add() {
    open++;
    return () -> {
      if (--open == 0 && task != null) {
        task.run();
      }
    };
  }

  /** Called once, after the last {@link #add}. */
  void whenEnded(Runnable then) {
    task = then;
    if (open == 0) {
      then.run();
    }
  }
}
