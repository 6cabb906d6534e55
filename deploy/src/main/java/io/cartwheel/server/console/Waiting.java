package io.cartwheel.server.console;

import io.cartwheel.server.http.HttpException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Lets a worker thread wait for a callback from the node's loops. */
final class Waiting {
  /** Longer than the cluster takes with default timeouts, and shorter than the browser waits. */
  static final int TIMEOUT_SECONDS = 20;

  private Waiting() {}

  static <T> T forResult(Consumer<Consumer<T>> call) {
    BlockingQueue<T> results = new ArrayBlockingQueue<>(1);
    call.accept(results::add);
    try {
      T result = results.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (result != null) {
        return result;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new HttpException(504, "the node did not answer within " + TIMEOUT_SECONDS + " s");
  }
}
