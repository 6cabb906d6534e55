package io.cartwheel.cluster.transport.loop;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A bounded number of threads that may wait for the disk; those that have had nothing to do for a
 * while end. Their queue has no bound of its own: whoever hands them work must limit it, and answer
 * that it is too busy.
 */
public final class IoThreads implements Executor, AutoCloseable {
  private static final long CLOSE_TIMEOUT_SECONDS = 10;
  private static final long IDLE_SECONDS = 30;

  private final ThreadPoolExecutor pool;
  private final Consumer<Throwable> onBroken;

  /**
   * @param name of the threads
   * @param count the most there are, 1 or more
   * @param onBroken told of an exception that escapes a task: the process must stop
   */
  public IoThreads(String name, int count, Consumer<Throwable> onBroken) {
    this.onBroken = onBroken;
    this.pool =
        new ThreadPoolExecutor(
            count,
            count,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory(name));
    pool.allowCoreThreadTimeOut(true);
  }

  /** Tasks are dropped after {@link #close}. */
  @Override
  public void execute(Runnable task) {
    if (!pool.isShutdown()) {
      pool.execute(() -> run(task));
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) { // The edge of the thread.
      onBroken.accept(e);
    }
  }

  /**
   * Finishes what is queued, then ends the threads; returns when they have ended. After some
   * seconds it drops what has not begun, and returns. It interrupts nobody: that would close the
   * files that a thread is using, and the last writes would miss the disk.
   */
  @Override
  public void close() {
    pool.shutdown();
    try {
      if (!pool.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        pool.getQueue().clear();
      }
    } catch (InterruptedException e) {
      pool.getQueue().clear();
      Thread.currentThread().interrupt();
    }
  }
}
