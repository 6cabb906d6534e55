package io.cartwheel.server.cli;

import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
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

  private final MigrationOutput output;
  private final Report report;
  private final StopSignal signal;
  private volatile BooleanSupplier endsByItself = () -> false;
  private volatile UnaryOperator<Status.Line> details = UnaryOperator.identity();

  Foreground(MigrationOutput output, Report report) {
    this.output = output;
    this.report = report;
    this.signal = new StopSignal(output::note, Integer.MAX_VALUE);
  }

  /** Whether the user has asked the process to end. */
  boolean isSignalled() {
    return signal.isReceived();
  }

  /** While the condition holds, a signal does not interrupt the work, but waits for it. */
  void finishOnSignalWhile(BooleanSupplier condition) {
    endsByItself = condition;
  }

  /** Sets what adds further fields to the progress, on another thread than the work's. */
  void addToProgress(UnaryOperator<Status.Line> fields) {
    details = fields;
  }

  int run(StopSignal.Work work) {
    return signal.run(() -> showingProgress(work), this::cancelsOnSignal);
  }

  private int showingProgress(StopSignal.Work work) throws IOException {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    timer.scheduleWithFixedDelay(
        () -> output.onProgress(details.apply(report.progress().describe(new Status.Line()))),
        POLL_MILLIS,
        POLL_MILLIS,
        TimeUnit.MILLISECONDS);
    try {
      return work.run();
    } finally {
      timer.shutdownNow();
      output.clearProgress();
    }
  }

  private boolean cancelsOnSignal() {
    if (!endsByItself.getAsBoolean()) {
      return true;
    }
    output.note(
        "Copying the last changes; kill -9 " + ProcessHandle.current().pid() + " gives that up.");
    return false;
  }
}
