package io.cartwheel.resp.command.walk;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Repeats an asynchronous step for as long as it asks to be repeated. The stack does not grow if
 * steps end before they return.
 */
final class AsyncLoop {
  private final Consumer<Runnable> step;
  private final AtomicInteger wakeups = new AtomicInteger();

  private AsyncLoop(Consumer<Runnable> step) {
    this.step = step;
  }

  /**
   * @param step is given what to call, at most once and on any thread, to be run again
   */
  static void run(Consumer<Runnable> step) {
    new AsyncLoop(step).again();
  }

  private void again() {
    if (wakeups.getAndIncrement() == 0) {
      do {
        step.accept(this::again);
      } while (wakeups.decrementAndGet() != 0);
    }
  }
}
