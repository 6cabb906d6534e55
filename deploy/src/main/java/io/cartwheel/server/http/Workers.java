package io.cartwheel.server.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Threads for handlers that block. They exist only while there is work, so none need stopping. */
public final class Workers implements Executor {
  /** With more requests waiting, clients would give up before their turn. They get status 503. */
  private static final int MAX_WAITING = 32;

  /** Longer than the usual interval between two scrapes. */
  private static final int IDLE_SECONDS = 90;

  private final ThreadPoolExecutor pool;

  public Workers(String name, int threads) {
    pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            new DefaultThreadFactory(name, /* daemon= */ true));
    pool.allowCoreThreadTimeOut(true);
  }

  /**
   * @throws RejectedExecutionException if too many tasks are waiting
   */
  @Override
  public void execute(Runnable task) {
    pool.execute(task);
  }

  /** A handler that computes its answers on these threads. */
  public Handler running(Function<Request, Response> answer) {
    return request -> {
      try {
        return CompletableFuture.supplyAsync(() -> answer.apply(request), pool);
      } catch (RejectedExecutionException e) {
        throw new HttpException(503, "too many requests are waiting; try again");
      }
    };
  }
}
