package io.cartwheel.cluster.eviction;

/** Runs a task once all parts of some work have ended. For one thread. */
final class Countdown implements Runnable {
  private final Runnable task;
  private int left = 1;

  /** The creator runs it after its last {@link #fork}, so parts may end at once. */
  Countdown(Runnable task) {
    this.task = task;
  }

  /** Adds a part, which is to run the result when it ends. */
  Runnable fork() {
    left++;
    return this;
  }

  @Override
  public void run() {
    if (--left == 0) {
      task.run();
    }
  }
}
