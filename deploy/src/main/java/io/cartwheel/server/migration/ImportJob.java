package io.cartwheel.server.migration;

import io.cartwheel.resp.command.Migrations;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.DryRunSink;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.ServerSink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An import from a running Redis, on this node. It ends with the process. */
final class ImportJob {
  private static final Logger log = LoggerFactory.getLogger(ImportJob.class);

  /** The others are only in the file. */
  private static final int SHOWN_PROBLEMS = 100;

  private final ServerUrl source;
  private final Selection selection;
  private final Migrations.ImportRequest request;
  private final Path problemFile;
  private final List<Problem> firstProblems = new CopyOnWriteArrayList<>();
  private final Report report = new Report(this::onProblem, text -> log.warn("import: {}", text));
  private final BackgroundTask task;
  private volatile @Nullable LiveCopy copy;
  private volatile boolean isDraining;
  private @Nullable LineLog problemLog;

  /**
   * @param self this node's client port
   */
  ImportJob(
      ServerUrl source,
      Migrations.ImportRequest request,
      Supplier<ServerUrl> self,
      Path problemFile) {

    this.source = source;
    this.selection =
        new Selection(
            request.match(),
            request.databases().isEmpty() ? Selection.of(source).databases() : request.databases());
    this.request = request;
    this.problemFile = problemFile;
    this.task = new BackgroundTask("the import from " + source, () -> run(self));
  }

  ServerUrl source() {
    return source;
  }

  Selection selection() {
    return selection;
  }

  BackgroundTask task() {
    return task;
  }

  private void run(Supplier<ServerUrl> self) throws IOException {
    try (LineLog lines = new LineLog(problemFile)) {
      problemLog = lines;
      LiveCopy.requireDistinct(self.get(), source);
      TargetLimits limits = TargetLimits.of(self.get());
      LiveCopy started =
          new LiveCopy(
              new LiveCopy.Options(
                  source,
                  new Shard.Options(
                      selection, limits.maxValueBytes(), false, request.keysPerSecond()),
                  request.replaces() ? OnConflict.REPLACE : OnConflict.KEEP,
                  request.follows() && !request.isDryRun(),
                  request.deletesExtra() && !request.isDryRun() ? self.get() : null),
              report,
              () -> isDraining);
      copy = started;
      started.run(
          () ->
              request.isDryRun()
                  ? new DryRunSink(limits.databases(), report)
                  : ServerSink.open(self.get(), report));
    }
  }

  private void onProblem(Problem problem) {
    if (firstProblems.size() < SHOWN_PROBLEMS) {
      firstProblems.add(problem);
    }
    Objects.requireNonNull(problemLog).append(problem.toJson());
  }

  /** Has the import end once all that the source has now is copied. */
  void drain() {
    isDraining = true;
  }

  Status status() {
    // Read first, so that the counts of an import that has ended are final.
    BackgroundTask.State state = task.state();
    LiveCopy running = copy;
    boolean isFollowing = running != null && running.isFollowing();
    Status status = new Status();
    task.describe(
        state,
        status.summary(),
        "state",
        isDraining ? "stopping" : isFollowing ? "following" : "copying");
    selection
        .describe(status.summary().put("source", source).put("mode", "scan"))
        .put("dry-run", request.isDryRun() ? "yes" : "no")
        .put("backlog", running == null ? 0 : running.backlog());
    report.describe(status).summary().put("problem-file", problemFile);
    firstProblems.forEach(problem -> problem.describe(status.addLine()));
    return status;
  }
}
