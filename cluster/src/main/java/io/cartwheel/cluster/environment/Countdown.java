package io.cartwheel.cluster.environment;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a task when a growing number of parts have all ended. For one thread. */
@NullMarked
public final class Countdown {
  private int open;
  private @Nullable Runnable task;

  /** Adds a part; the result ends it. */
  public Runnable add() {
    open++;
    return () -> {
      if (--open == 0 && task != null) {
        task.run();
      }
    };
  }

  /** Called once, after the last {@link #add}. */
  public void whenEnded(Runnable then) {
    task = then;
    if (open == 0) {
      then.run();
    }
  }
}
