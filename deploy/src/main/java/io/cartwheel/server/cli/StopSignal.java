package io.cartwheel.server.cli;

import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Lets Ctrl-C or SIGTERM end a command in order, by an interrupt of the thread that runs it. */
final class StopSignal {
  /** Returns the exit code. */
  @FunctionalInterface
  interface Work {
    int run() throws IOException;
  }

  private final Consumer<String> notes;
  private final long patienceSeconds;
  private final Thread worker = Thread.currentThread();
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private volatile boolean isReceived;
  private volatile boolean isCancelled;

  /**
   * @param patienceSeconds so long after a signal the process ends, whether the work has or not
   */
  StopSignal(Consumer<String> notes, long patienceSeconds) {
    this.notes = notes;
    this.patienceSeconds = patienceSeconds;
  }

  boolean isReceived() {
    return isReceived;
  }

  /**
   * @param cancels asked at a signal; false if the work ends by itself
   */
  int run(Work work, BooleanSupplier cancels) {
    Thread hook = new Thread(() -> onSignal(cancels), "stop");
    Runtime.getRuntime().addShutdownHook(hook);
    int code = UserError.OTHER;
    try {
      code = work.run();
    } catch (IOException e) {
      notes.accept("cartwheel: " + (isCancelled ? "stopped before the end" : FailureText.of(e)));
    } finally {
      exitCode.complete(code);
      removeUnlessRunning(hook);
    }
    return code;
  }

  private void onSignal(BooleanSupplier cancels) {
    isReceived = true;
    if (cancels.getAsBoolean()) {
      isCancelled = true;
      worker.interrupt();
    }
    // Otherwise the exit code would be the signal's, also after complete work.
    Runtime.getRuntime()
        .halt(
            exitCode.completeOnTimeout(UserError.OTHER, patienceSeconds, TimeUnit.SECONDS).join());
  }

  private static void removeUnlessRunning(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook ends the process.
    }
  }
}
