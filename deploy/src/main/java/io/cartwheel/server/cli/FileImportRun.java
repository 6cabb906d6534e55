package io.cartwheel.server.cli;

import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.client.TargetSite;
import io.cartwheel.server.migration.file.FileImport;
import io.cartwheel.server.migration.file.ScratchNode;
import io.cartwheel.server.migration.live.ClusterMode;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.DryRunSink;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.ServerSink;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The part of {@code cartwheel import} that reads a file, in this process. */
record FileImportRun(
    NodeOptions node, MigrationOptions options, MigrationOutput output, boolean isDryRun) {
  /** Returns the exit code. */
  int run(Path path, Path temporaryDirectory, ScratchNode.Starter scratch) throws IOException {
    if (!Files.exists(path)) {
      // Not shown: a URL without its scheme may hold a password.
      throw path.toString().contains("@")
          ? UserError.usage("import: no such file; a URL begins with redis://")
          : new UserError(UserError.OTHER, path + ": no such file or directory");
    }
    ServerUrl target = node.url(node.address());
    TargetLimits limits = limitsOf(target);
    Report report = output.newReport();
    FileImport.Options what =
        new FileImport.Options(
            path,
            options.selection(Selection.ALL),
            options.onConflict(),
            limits,
            temporaryDirectory);
    KeySink.Opener sink =
        () -> {
          KeyspaceNotes.beforeImport(node, what.selection());
          return isDryRun
              ? new DryRunSink(limits.databases(), report)
              : ServerSink.open(target, what.sortSpace(), report)
                  .reportingTo(options.keptKeys(target, report));
        };
    return new Foreground(output, report)
        .run(() -> {
          FileImport job = new FileImport(what, scratch, report);
          if (!isDryRun) {
            job.handlingExtraKeysOf(target, options.deletesExtra());
          }
          boolean showsCluster = showsCluster(target);
          job.requireWritable(readOnlyKeysOf(target));
          job.run(sink);
          if (showsCluster && !job.isFromRedisCluster()) {
            report.warn("the file seems to be a single Redis's, but " + ClusterMode.ADVICE);
          }
          return new MigrationSummary(report.describe(new Status()), isDryRun).printTo(output);
        });
  }

  private boolean showsCluster(ServerUrl target) throws IOException {
    try {
      return ClusterMode.needsAdvice(target);
    } catch (LinkException e) {
      if (!isDryRun) {
        throw e;
      }
      return false;
    }
  }

  private ReadOnlyKeys readOnlyKeysOf(ServerUrl target) throws IOException {
    try (RedisConnection connection = RedisConnection.open(target)) {
      return TargetSite.readOnlyKeys(connection);
    } catch (LinkException e) {
      if (!isDryRun) {
        throw e;
      }
      return ReadOnlyKeys.NONE;
    }
  }

  /** A dry run needs no cluster. */
  private TargetLimits limitsOf(ServerUrl target) throws IOException {
    try {
      return TargetLimits.of(target);
    } catch (LinkException e) {
      if (!isDryRun) {
        throw new IOException(
            e.getMessage() + "; is a node running there? see --host and --port", e);
      }
      output.warn(e.getMessage() + "; assuming a cluster with default settings");
      return TargetLimits.DEFAULTS;
    }
  }
}
