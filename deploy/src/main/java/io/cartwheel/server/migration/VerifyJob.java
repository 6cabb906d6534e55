package io.cartwheel.server.migration;

import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.Verification;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
import java.nio.file.Path;

/** A comparison of the cluster with the source of an import, on this node. */
final class VerifyJob {
  private final Path file;
  private final Report report = new Report(problem -> {}, warning -> {});
  private final Verification verification;
  private final BackgroundTask task;

  VerifyJob(ImportJob imported, ServerUrl self, Path file) {
    this.file = file;
    this.verification =
        new Verification(
            new Verification.Options(
                imported.source(), self, imported.selection(), Verification.USUAL_KEYS_PER_SECOND),
            report);
    this.task = new BackgroundTask("the comparison with " + imported.source(), this::run);
  }

  private void run() throws IOException {
    try (LineLog lines = new LineLog(file)) {
      verification.run(lines::append);
    }
  }

  BackgroundTask task() {
    return task;
  }

  void describe(Status.Line line) {
    task.describe(task.state(), line, "verify", "running");
    line.put("compared", verification.compared())
        .put("differences", verification.differences())
        .put("changing", verification.changing());
    report.progress().describe(line).put("file", file);
  }
}
