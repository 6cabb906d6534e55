package io.cartwheel.server.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs tasks on other threads, and delivers their results in order on the caller's. Object storage
 * takes tens of milliseconds for a request but serves many at once, so this hides its latency. The
 * tasks under way are bounded in number and in memory. For one thread.
 */
final class Pipeline<T> implements AutoCloseable {
  /** The most tasks under way, if each is one request. */
  static final int FILES = 64;

  /** The same if each is a segment, which has up to four files. */
  static final int SEGMENTS = 16;

  private static final long MAX_BYTES = Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 3);
  private static final ExecutorService THREADS = Executors.newCachedThreadPool(Pipeline::daemon);

  @FunctionalInterface
  interface Task<T> extends Callable<T> {
    @Override
    T call() throws IOException;
  }

  @FunctionalInterface
  interface Sink<T> {
    void accept(T result) throws IOException;
  }

  private record Running<T>(Future<T> result, long bytes) {}

  private final int maxTasks;
  private final Sink<T> sink;
  private final Queue<Running<T>> running = new ArrayDeque<>();
  private long heldBytes;

  Pipeline(int maxTasks, Sink<T> sink) {
    this.maxTasks = maxTasks;
    this.sink = sink;
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "backup-worker");
    thread.setDaemon(true);
    return thread;
  }

  /** Whether a task needs so much memory that it runs alone, within {@link #submit}. */
  static boolean runsAlone(long bytes) {
    return bytes > MAX_BYTES;
  }

  /**
   * Delivers earlier results until there is room for the task, and throws their failures.
   *
   * @param bytes of memory that the task and its result need
   */
  void submit(long bytes, Task<T> task) throws IOException {
    while (!running.isEmpty() && (running.size() >= maxTasks || heldBytes + bytes > MAX_BYTES)) {
      deliverOldest();
    }
    if (runsAlone(bytes)) {
      sink.accept(task.call());
    } else {
      running.add(new Running<>(THREADS.submit(task), bytes));
      heldBytes += bytes;
    }
  }

  /** Delivers all remaining results. */
  void finish() throws IOException {
    while (!running.isEmpty()) {
      deliverOldest();
    }
  }

  private void deliverOldest() throws IOException {
    Running<T> oldest = running.remove();
    heldBytes -= oldest.bytes;
    try {
      sink.accept(oldest.result.get());
    } catch (InterruptedException e) {
      running.add(oldest); // Closing must wait for it too.
      throw new InterruptedIOException("cancelled");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      } else if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) e.getCause();
    }
  }

  /** Waits for undelivered tasks, so that none writes or deletes after the store is unlocked. */
  @Override
  public void close() {
    boolean isInterrupted = false;
    while (!running.isEmpty()) {
      try {
        running.element().result.get();
      } catch (InterruptedException e) {
        isInterrupted = true;
        continue;
      } catch (ExecutionException unwanted) {
        // The caller has stopped for a reason of its own.
      }
      running.remove();
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
