package io.cartwheel.server.migration.replica;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Threads that run until they are closed, and whose first failure goes to their owner. */
final class OwnedThreads implements Closeable {
  @FunctionalInterface
  interface Work {
    void run() throws IOException;
  }

  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

  void start(Work work) {
    Thread thread = new Thread(() -> run(work), "import-applier");
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  private void run(Work work) {
    try {
      work.run();
    } catch (IOException | RuntimeException e) { // The edge of the thread.
      failure.compareAndSet(null, e);
    }
  }

  /** Throws what a thread has thrown. */
  void requireRunning() throws IOException {
    Exception first = failure.get();
    if (first instanceof IOException checked) {
      throw checked;
    } else if (first instanceof RuntimeException unchecked) {
      throw unchecked;
    }
  }

  /** Interrupts the threads, and waits for their end. */
  @Override
  public void close() throws InterruptedIOException {
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      throw new InterruptedIOException("cancelled");
    }
  }
}
