package io.cartwheel.server.migration;

import io.cartwheel.server.migration.live.Verification;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
import java.nio.file.Path;

/** A comparison of the cluster with the source of an import, on this node. */
final class VerifyJob {
  private final String jobId;
  private final Path file;
  private final Report report = new Report(problem -> {}, warning -> {});
  private final Verification verification;
  private final BackgroundTask task;

  VerifyJob(JobRecord imported, ImportHost host) throws IOException {
    this.jobId = imported.id();
    this.file = host.directory().resolve("differences.jsonl");
    this.verification =
        new Verification(
            new Verification.Options(
                imported.source(),
                host.self().get(),
                imported.selection(),
                Verification.USUAL_KEYS_PER_SECOND),
            report);
    this.task = new BackgroundTask("the comparison with " + imported.sourceText(), this::run);
  }

  private void run() throws IOException {
    try (LineLog lines = new LineLog(file, false)) {
      verification.run(lines::append);
    }
  }

  String jobId() {
    return jobId;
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
