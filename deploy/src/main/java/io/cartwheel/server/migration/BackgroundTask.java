package io.cartwheel.server.migration;

import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs blocking work on a thread of its own, and remembers how it ended. */
final class BackgroundTask {
  private static final Logger log = LoggerFactory.getLogger(BackgroundTask.class);

  enum State {
    /** The work goes on. */
    RUNNING,
    /** The work has reached its end. */
    DONE,
    /** The work was cancelled. */
    STOPPED,
    /** The work has thrown. */
    FAILED
  }

  @FunctionalInterface
  interface Work {
    void run() throws IOException;
  }

  private final String name;
  private final Thread thread;
  private volatile State state = State.RUNNING;
  private volatile String error = "";
  private volatile boolean isCancelled;

  /**
   * @param name says in the log what it does
   */
  BackgroundTask(String name, Work work) {
    this.name = name;
    this.thread = new Thread(() -> run(work), "migration");
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  private void run(Work work) {
    log.info("{} has started", name);
    try {
      if (isCancelled) {
        throw new InterruptedIOException("cancelled");
      }
      work.run();
      log.info("{} is done", name);
      state = State.DONE;
    } catch (IOException e) {
      fail(e);
    } catch (UncheckedIOException e) {
      fail(Objects.requireNonNull(e.getCause()));
    } catch (RuntimeException e) { // The edge of the thread: its state must not stay RUNNING.
      log.error("{} met a defect", name, e);
      fail(new IOException("internal error; see the log"));
    }
  }

  private void fail(IOException failure) {
    if (isCancelled) {
      log.info("{} is stopped", name);
      state = State.STOPPED;
    } else {
      error = FailureText.of(failure);
      log.warn("{} has failed: {}", name, error);
      state = State.FAILED;
    }
  }

  /** Also before the start. The work is interrupted only once, so that it can clean up. */
  synchronized void cancel() {
    if (!isCancelled) {
      isCancelled = true;
      thread.interrupt();
    }
  }

  /** Returns whether the work has ended within the time. */
  boolean awaitEnd(long millis) throws InterruptedIOException {
    try {
      thread.join(millis);
    } catch (InterruptedException e) {
      throw new InterruptedIOException("cancelled");
    }
    return !isRunning();
  }

  State state() {
    return state;
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  /** Puts a state that was read earlier under a name, and any error after it. */
  void describe(State read, Status.Line line, String stateName, String whileRunning) {
    line.put(
        stateName, read == State.RUNNING ? whileRunning : read.name().toLowerCase(Locale.ROOT));
    if (read == State.FAILED) {
      line.put("error", error);
    }
  }
}
