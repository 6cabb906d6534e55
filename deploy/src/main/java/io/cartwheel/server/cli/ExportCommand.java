package io.cartwheel.server.cli;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.export.RedisExport;
import io.cartwheel.server.migration.live.CopyLoops;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.RedisProbe;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.RdbFileSink;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code cartwheel export}: copies the cluster's keys to an RDB file or a running Redis. */
@Command(
    name = "export",
    customSynopsis = "cartwheel export [OPTION...] FILE|URL",
    description = {
      "Copy the cluster's keys to an RDB file or a running Redis.",
      "Keys that cannot be copied are printed as JSON lines, and make the exit code 1.",
      MigrationOptions.PASSWORD_HELP
    })
final class ExportCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "TARGET",
      arity = "0..1",
      description =
          "The RDB file to write, or redis://[user:password@]host:port (rediss:// for TLS). For a Redis Cluster, name any node.")
  private String target = "";

  @Mixin private NodeOptions node = new NodeOptions();
  @Mixin private MigrationOptions options = new MigrationOptions();

  @Option(
      names = "--follow",
      description =
          "Keep the Redis up to date until Ctrl-C or SIGTERM; then copy the last changes.")
  private boolean follows;

  @Option(
      names = "--newest",
      description =
          "Export the newest value of a key with siblings, instead of leaving the key out.")
  private boolean takesNewest;

  @Option(
      names = "--force",
      description =
          "Overwrite a file that exists, or let the first scan of --delete-extra trust an empty cluster.")
  private boolean isForced;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private final MigrationOutput output = new MigrationOutput();
  private final Report report = output.newReport();

  @Override
  public Integer call() {
    if (target.isEmpty() || target.equals("-")) {
      throw UserError.usage("export: no target given; allowed: a file, redis://host:port");
    }
    try {
      return ServerUrl.isUrl(target) ? toRedis() : toFile(Path.of(target));
    } catch (IOException e) {
      throw new UserError(UserError.OTHER, FailureText.of(e));
    }
  }

  private int toFile(Path path) throws IOException {
    MigrationOptions.allowOnly(
        spec,
        "the export to a file",
        "--match",
        "--exclude",
        "--db",
        "--rate",
        "--newest",
        "--force");
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      throw new IOException(path + " is not a regular file");
    } else if (Files.exists(path) && !isForced) {
      throw new IOException(path + " exists; --force overwrites it");
    }
    Path directory = Objects.requireNonNull(path.toAbsolutePath().getParent());
    if (!Files.isDirectory(directory)) {
      throw new NoSuchFileException(directory.toString());
    }
    LiveCopy copy = new LiveCopy(what(options.selection(Selection.ALL)), report, () -> true);
    return new Foreground(output, report)
        .run(() -> {
          copy.run(() -> new RdbFileSink(path, report));
          return summarize();
        });
  }

  private int toRedis() throws IOException {
    MigrationOptions.allowConnectionAnd(
        spec,
        "the export to a URL",
        "--match",
        "--exclude",
        "--db",
        "--rate",
        "--newest",
        "--on-conflict",
        "--delete-extra",
        "--follow",
        "--force");
    if (isForced && !options.deletesExtra()) {
      throw UserError.usage(
          "option --force does not apply to the export to a URL without --delete-extra");
    }
    ServerUrl redis = options.redis(target);
    if (redis.database() != null && redis.database() != 0) {
      throw UserError.usage(
          "export: keys keep their database, so the URL cannot name one; allowed: --db");
    }
    LiveCopy.Options what = what(options.selection(Selection.ALL));
    RedisProbe.requireAnswer(redis);
    CopyLoops.requireDistinct(what.source(), redis);
    Foreground foreground = new Foreground(output, report);
    RedisExport export =
        new RedisExport(
            new RedisExport.Options(what, redis, options.comparesKeptKeys(), isForced),
            report,
            output::note,
            foreground::isSignalled);
    foreground.finishOnSignalWhile(export::canFinish);
    foreground.addToProgress(export::describe);
    return foreground.run(() -> {
      export.run();
      return summarize();
    });
  }

  private LiveCopy.Options what(Selection selection) {
    node.requireAnswer();
    return new LiveCopy.Options(
        node.url(node.address()),
        new Shard.Options(
            selection, RedisConnection.MAX_STRING_BYTES, takesNewest, options.keysPerSecond(0)),
        options.onConflict(),
        follows,
        options.deletesExtra());
  }

  private int summarize() {
    Status status = report.describe(new Status());
    int code = new MigrationSummary(status, false).printTo(output);
    if (status.lines("reason").stream().anyMatch(line -> line.text("reason").equals("siblings"))) {
      output.note("Merge the siblings, or export with --newest.");
    }
    if (options.onConflict() == OnConflict.KEEP
        && status.lines("reason").stream()
            .anyMatch(line -> line.text("reason").equals("conflict"))) {
      output.note(
          "To make the Redis equal to the cluster, add --on-conflict replace --delete-extra.");
    }
    return code;
  }
}
