package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.Main;
import io.cartwheel.server.cli.Cli;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.export.RedisExport;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the migration tools in the test's process, which saves the start of a JVM for each. */
@NullMarked
final class InProcessTools {
  private InProcessTools() {}

  /** Runs a command of {@code cartwheel} that starts no node, and returns its exit code. */
  static int run(TestNode node, String command) throws Exception {
    Cli.NodeActions none =
        new Cli.NodeActions(
            (file, overrides) -> fail(),
            (file, overrides, isStopped) -> fail(),
            (file, overrides, mode, isDryRun) -> fail());
    return new Cli(Main.class, none, settings -> fail(), Set::of)
        .run((command + " --port " + node.port()).split(" +", -1));
  }

  /**
   * The options that imports and exports share.
   *
   * @param prefix of the selected keys
   * @param databases empty for all
   * @param onConflict null for the default
   */
  record Options(
      String prefix,
      List<Integer> databases,
      @Nullable OnConflict onConflict,
      boolean deletesExtra) {
    static final Options DEFAULTS = new Options("", List.of(), null, false);
    static final Options WAY_BACK = new Options("", List.of(), OnConflict.REPLACE, true);

    @Override
    public String toString() {
      return " --match "
          + prefix
          + "*"
          + databases.stream().map(database -> " --db " + database).collect(Collectors.joining())
          + (onConflict == null
              ? ""
              : " --on-conflict " + onConflict.name().toLowerCase(Locale.ROOT))
          + (deletesExtra ? " --delete-extra" : "");
    }
  }

  /** {@code cartwheel export --follow}, with a method in place of Ctrl-C. */
  static final class FollowingExport implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Report report = new Report(problem -> lines.add(problem.toJson()), lines::add);
    private final FutureTask<Integer> exitCode = new FutureTask<>(this::run);
    private final RedisExport export;
    private volatile boolean isFinishing;

    FollowingExport(TestNode node, String url, Options options) {
      ServerUrl redis = ServerUrl.parse(url);
      Selection selection =
          new Selection((options.prefix + "*").getBytes(UTF_8), options.databases);
      LiveCopy.Options copy =
          new LiveCopy.Options(
              new ServerUrl("127.0.0.1", node.port(), null),
              new Shard.Options(selection, RedisConnection.MAX_STRING_BYTES, false, 0),
              Objects.requireNonNullElse(options.onConflict, OnConflict.KEEP),
              true,
              options.deletesExtra);
      export =
          new RedisExport(
              new RedisExport.Options(copy, redis, options.onConflict == null, false),
              report,
              lines::add,
              () -> isFinishing);
      new Thread(exitCode, "export").start();
    }

    private int run() {
      try {
        export.run();
        return report.problemCount() == 0 ? 0 : 1;
      } catch (IOException e) {
        lines.add(e.toString());
        return 1;
      }
    }

    /** Also returns if the export has failed. */
    void awaitFirstScan() {
      Await.quietly("the first scan", WAIT_MILLIS, () -> export.canFinish() || exitCode.isDone());
    }

    /** Returns the exit code. */
    int finish() throws Exception {
      awaitFirstScan();
      isFinishing = true;
      return exitCode.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    String output() {
      return String.join("\n", lines);
    }

    @Override
    public void close() {
      exitCode.cancel(true);
    }
  }
}
