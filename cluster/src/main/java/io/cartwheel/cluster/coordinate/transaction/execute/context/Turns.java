package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.environment.EventLoop;

/**
 * Keeps a large attempt from holding up its event loop. A shard that stands still for a replica
 * timeout no longer counts as in sync, and the attempt would then fail its own validation.
 */
public final class Turns {
  /** So many keys take about as long as the elements that one turn may handle. */
  public static final int KEYS = 2_048;

  private Turns() {}

  /**
   * Runs a task after the loop has served its sockets and timers. A chain of calls to {@link
   * EventLoop#execute} can stay within one turn.
   */
  public static void next(EventLoop loop, Runnable task) {
    loop.atTurnEnd(EventLoop.Phase.FLUSH, () -> loop.execute(task));
  }

  /**
   * Does some work for each of an attempt's keys, on a worker thread if they are many.
   *
   * @param then run on the loop; at once if the keys are few
   */
  public static void forKeys(ExecutorShard executor, int keys, Runnable work, Runnable then) {
    if (keys <= KEYS) {
      work.run();
      then.run();
      return;
    }
    EventLoop loop = executor.shard().loop();
    executor
        .workers()
        .execute(() -> {
          try {
            work.run();
            loop.execute(then);
          } catch (RuntimeException defect) {
            // It stops the node, as it would have on the loop.
            loop.execute(() -> {
              throw defect;
            });
          }
        });
  }
}
