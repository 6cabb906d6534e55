package io.cartwheel.server.cli;

import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Runs a migration in this process, and shows its progress. Ctrl-C or SIGTERM lets it end in order,
 * so that it removes its temporary files and any key that it has written only in part.
 */
final class Foreground {
  private static final long POLL_MILLIS = 250;

  /** Returns the exit code. */
  @FunctionalInterface
  interface Work {
    int run() throws IOException;
  }

  private final MigrationOutput output;
  private final Report report;
  private final Thread worker = Thread.currentThread();
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private volatile boolean isSignalled;
  private volatile boolean isCancelled;
  private volatile BooleanSupplier endsByItself = () -> false;
  private volatile UnaryOperator<Status.Line> details = UnaryOperator.identity();

  Foreground(MigrationOutput output, Report report) {
    this.output = output;
    this.report = report;
  }

  /** Whether the user has asked the process to end. */
  boolean isSignalled() {
    return isSignalled;
  }

  /** While the condition holds, a signal does not interrupt the work, but waits for it. */
  void finishOnSignalWhile(BooleanSupplier condition) {
    endsByItself = condition;
  }

  /** Sets what adds further fields to the progress, on another thread than the work's. */
  void addToProgress(UnaryOperator<Status.Line> fields) {
    details = fields;
  }

  int run(Work work) {
    Thread hook = new Thread(this::onSignal, "stop");
    Runtime.getRuntime().addShutdownHook(hook);
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    timer.scheduleWithFixedDelay(
        () -> output.onProgress(details.apply(report.progress().describe(new Status.Line()))),
        POLL_MILLIS,
        POLL_MILLIS,
        TimeUnit.MILLISECONDS);
    int code = UserError.OTHER;
    try {
      code = work.run();
    } catch (IOException e) {
      output.note("cartwheel: " + (isCancelled ? "stopped before the end" : FailureText.of(e)));
    } finally {
      timer.shutdownNow();
      output.clearProgress();
      exitCode.complete(code);
      removeUnlessRunning(hook);
    }
    return code;
  }

  private void onSignal() {
    isSignalled = true;
    if (!endsByItself.getAsBoolean()) {
      isCancelled = true;
      worker.interrupt();
    } else {
      output.note(
          "Copying the last changes; kill -9 " + ProcessHandle.current().pid() + " gives that up.");
    }
    // Otherwise the exit code would be the signal's, also after a complete export.
    Runtime.getRuntime().halt(exitCode.join());
  }

  private static void removeUnlessRunning(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook ends the process.
    }
  }
}
