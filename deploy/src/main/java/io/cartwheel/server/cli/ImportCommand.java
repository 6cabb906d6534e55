package io.cartwheel.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.UserImport;
import io.cartwheel.server.migration.file.ScratchNode;
import io.cartwheel.server.migration.live.RedisProbe;
import io.cartwheel.server.migration.live.Verification;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code cartwheel import}: from a file in this process, or from a running Redis in a node. */
@Command(
    name = "import",
    customSynopsis = {
      "cartwheel import [OPTION...] FILE|DIRECTORY|URL",
      "       cartwheel import [OPTION...] status | stop [--wait] | resume | verify [URL]"
    },
    description = {
      "Copy the keys of a Redis into the cluster.",
      "Keys that cannot be copied are printed as JSON lines, and make the exit code 1.",
      MigrationOptions.PASSWORD_HELP
    })
final class ImportCommand implements Callable<Integer> {
  private static final List<String> ACTIONS = List.of("status", "stop", "resume", "verify");

  @Parameters(
      paramLabel = "SOURCE",
      description =
          "An RDB file, an append-only file or directory, or redis://[user:password@]host:port"
              + " (rediss:// for TLS). For a Redis Cluster, name any node; every slot must have a"
              + " master. Or one of the actions below.")
  private List<String> words = new ArrayList<>();

  @Mixin private NodeOptions node = new NodeOptions();
  @Mixin private MigrationOptions options = new MigrationOptions();

  @Option(
      names = "--dry-run",
      description =
          "Write nothing; show types, sizes, and what will not fit. It looks for no"
              + " conflicts, and reads a running source by SCAN.")
  private boolean isDryRun;

  @Option(
      names = "--mode",
      paramLabel = "psync|scan",
      description =
          "Read a running Redis as its replica, or by SCAN if it allows none. Default: psync.")
  private String mode = "psync";

  @Option(
      names = "--psync-command",
      paramLabel = "NAME",
      description =
          "The source's name for PSYNC, if a service such as ElastiCache offers it under"
              + " another. Redis's rename-command does not preserve PSYNC.")
  private @Nullable String psyncCommand;

  @Option(
      names = "--spool-size",
      paramLabel = "MB",
      converter = Megabytes.class,
      description =
          "Disk space of the importing node for what is received and not yet applied. Default: 4096.")
  private @Nullable Integer spoolMegabytes;

  @Option(
      names = "--once",
      description = "End after the first copy, and do not follow the source's changes.")
  private boolean isOnce;

  @Option(
      names = "--detach",
      description =
          "Return once the import has started. It runs in the cluster either way, so Ctrl-C"
              + " only stops watching.")
  private boolean detaches;

  @Option(
      names = "--users",
      description =
          "First copy the users of a running Redis, except default and the one you sign in as.")
  private boolean copiesUsers;

  @Option(
      names = "--force",
      description =
          "Let --delete-extra trust a file, or a running source that has no selected key.")
  private boolean isForced;

  @Option(names = "--wait", description = "With stop: first copy all that the source has now.")
  private boolean waits;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description =
          "Where to sort large keys, list a file's keys, and replay an append-only file. Default: the system's temporary directory.")
  private Path temporaryDirectory = Path.of(System.getProperty("java.io.tmpdir"));

  @Spec private CommandSpec spec = CommandSpec.create();

  private final ScratchNode.Starter scratch;
  @Mixin private final MigrationOutput output = new MigrationOutput();

  static final class Megabytes extends WholeNumber {
    Megabytes() {
      super(1, 999_999_999);
    }
  }

  ImportCommand(ScratchNode.Starter scratch) {
    this.scratch = scratch;
  }

  @Override
  public Integer call() {
    String first = words.isEmpty() ? "" : words.get(0);
    Optional<String> question = Typos.question(first, ACTIONS);
    if (question.isPresent() && !ACTIONS.contains(first) && !Files.exists(Path.of(first))) {
      throw UserError.usage("import: no such file or action; " + question.get());
    }
    if (first.isEmpty() || words.size() > (first.equals("verify") ? 2 : 1)) {
      throw UserError.usage(
          "import: %s; allowed: a file, a directory, redis://host:port, status, stop, resume, verify [URL]"
              .formatted(first.isEmpty() ? "no source given" : "too many words"));
    }
    try {
      return switch (first) {
        case "status" -> status();
        case "stop" -> stop();
        case "resume" -> resume();
        case "verify" -> verify();
        default -> ServerUrl.isUrl(first) ? start(first) : importFile(Path.of(first));
      };
    } catch (ErrorReplyException e) {
      throw node.failure(e);
    } catch (IOException e) {
      throw new UserError(UserError.OTHER, FailureText.of(e));
    }
  }

  private int importFile(Path path) throws IOException {
    MigrationOptions.allowOnly(
        spec,
        "the import of a file",
        "--match",
        "--exclude",
        "--db",
        "--on-conflict",
        "--delete-extra",
        "--force",
        "--dry-run",
        "--temp-dir");
    requireDeletionIfForced();
    if (options.deletesExtra() && !isForced) {
      throw UserError.usage(
          "option --delete-extra needs --force for a file, which may be old or hold only one"
              + " shard; all other selected keys of the cluster are deleted");
    }
    return new FileImportRun(node, options, output, isDryRun)
        .run(path, temporaryDirectory, scratch);
  }

  private void requireDeletionIfForced() {
    if (isForced && !options.deletesExtra()) {
      throw UserError.usage("option --force does not apply to an import without --delete-extra");
    }
  }

  private int start(String url) throws IOException {
    if (!mode.equals("psync") && !mode.equals("scan")) {
      throw UserError.usage("option --mode is '" + mode + "'; allowed: psync, scan");
    } else if (copiesUsers && isDryRun) {
      throw UserError.usage("option --users does not apply to a dry run");
    }
    List<String> allowed =
        new ArrayList<>(List.of("--match", "--exclude", "--db", "--on-conflict", "--rate"));
    Collections.addAll(allowed, "--dry-run", "--mode", "--once", "--detach", "--users");
    Collections.addAll(allowed, "--delete-extra", "--force");
    allowed.addAll(mode.equals("scan") ? List.of() : List.of("--psync-command", "--spool-size"));
    MigrationOptions.allowConnectionAnd(
        spec, "an import with --mode " + mode, allowed.toArray(String[]::new));
    requireDeletionIfForced();
    ServerUrl source = options.redis(url);
    ImportWatch watch = new ImportWatch(node, output);
    LoopbackSource.check(source.host(), node.address(), node.isNamedByUser(), output::warn);
    if (ImportWatch.isRunning(watch.status())) {
      throw new UserError(UserError.OTHER, "an import is running; see cartwheel import status");
    }
    KeyspaceNotes.beforeImport(node, options.selection(Selection.of(source)));
    int usersCode = copiesUsers ? copyUsers(source) : 0;
    watch.start(startWords(source), options.comparesKeptKeys() && !isDryRun);
    return Math.max(usersCode, watchOrDetach(watch));
  }

  private int copyUsers(ServerUrl source) throws IOException {
    RedisProbe.requireAnswer(source);
    Report report = output.newReport();
    int written =
        new UserImport(node.url(node.address()), options.onConflict(), report).copyFrom(source);
    output.result(
        Map.of("users-written", written, "users-refused", report.problemCount()),
        List.of(
            MigrationOutput.format(
                "users written: %,d; refused: %,d", written, report.problemCount())));
    return report.problemCount() == 0 ? 0 : UserError.OTHER;
  }

  private int watchOrDetach(ImportWatch watch) throws IOException {
    if (detaches) {
      Status started = watch.await(status -> !status.summary().text("stage").equals("starting"));
      output.note("The import runs in the cluster; see cartwheel import status.");
      if (!ImportWatch.isRunning(started)) {
        return watch.summarize(started);
      }
      watch.show(started);
      return 0;
    }
    output.note("The import runs in the cluster. Ctrl-C leaves it running.");
    return watch.summarize(watch.await());
  }

  private List<String> startWords(ServerUrl source) throws IOException {
    Selection selection = options.selection(Selection.of(source));
    List<String> start = new ArrayList<>(List.of("START", source.toString(), "MODE", mode));
    Collections.addAll(start, "MATCH", new String(selection.match(), UTF_8));
    selection
        .excluded()
        .forEach(pattern -> Collections.addAll(start, "EXCLUDE", new String(pattern, UTF_8)));
    Collections.addAll(start, "CACERT", options.authorities());
    String identity = options.identity();
    start.addAll(identity.isEmpty() ? List.of() : List.of("CERT", identity));
    Collections.addAll(start, "RATE", Long.toString(options.keysPerSecond(0)));
    selection.databases().forEach(database -> Collections.addAll(start, "DB", database.toString()));
    start.addAll(source.password() == null ? List.of() : List.of("AUTH", source.password()));
    start.addAll(options.onConflict() == OnConflict.REPLACE ? List.of("REPLACE") : List.of());
    start.addAll(options.deletesExtra() ? List.of("DELETEEXTRA") : List.of());
    start.addAll(isForced ? List.of("FORCE") : List.of());
    start.addAll(psyncCommand == null ? List.of() : List.of("COMMAND", psyncCommand));
    start.addAll(spoolMegabytes == null ? List.of() : List.of("SPOOL", spoolMegabytes.toString()));
    start.addAll(isOnce ? List.of("ONCE") : List.of());
    start.addAll(isDryRun ? List.of("DRYRUN") : List.of());
    return start;
  }

  private int status() throws IOException {
    MigrationOptions.allowOnly(spec, "import status");
    ImportWatch watch = new ImportWatch(node, output);
    Status status = watch.status();
    Status.Line summary = status.summary();
    if (summary.text("state").equals("none")) {
      watch.show(status, "the cluster has run no import");
      return 0;
    }
    output.say(
        "import from %s on node %s: %s"
            .formatted(summary.text("source"), summary.text("node"), summary.text("state")));
    if (ImportWatch.isRunning(status)) {
      output.say(MigrationOutput.progress(summary));
    }
    watch.showNews(status);
    int code = watch.summarize(status);
    return summary.text("stalled").equals("yes") ? UserError.OTHER : code;
  }

  private int resume() throws IOException {
    MigrationOptions.allowOnly(spec, "import resume");
    ImportWatch watch = new ImportWatch(node, output);
    watch.send(List.of("RESUME"));
    watch.show(
        watch.status(),
        "the import copies the source again, and deletes the imported keys that it lacks");
    return 0;
  }

  /** With --wait, an import that has ended already counts by how it ended. */
  private int stop() throws IOException {
    MigrationOptions.allowOnly(spec, "import stop", "--wait");
    ImportWatch watch = new ImportWatch(node, output);
    Status before = watch.status();
    if (ImportWatch.isRunning(before)) {
      watch.send(waits ? List.of("STOP", "DRAIN") : List.of("STOP"));
    } else if (!waits || before.summary().text("state").equals("none")) {
      throw new UserError(UserError.OTHER, "no import is running");
    }
    Status after = watch.await();
    if (!waits) {
      watch.show(after, "the import is stopped; recent changes of the source may be missing");
      return 0;
    }
    int code = watch.summarize(after);
    if (!after.summary().text("cut-over").equals("yes")) {
      throw new UserError(
          UserError.OTHER,
          "the import did not follow its source, so writes since its copy began may be missing;"
              + " run cartwheel import verify");
    }
    return code;
  }

  private int verify() throws IOException {
    MigrationOptions.allowConnectionAnd(
        spec, "import verify", "--match", "--exclude", "--db", "--rate");
    Status.Line latest =
        words.size() == 2 ? null : new ImportWatch(node, output).status().summary();
    if (latest != null && !latest.has("source")) {
      throw UserError.usage(
          "import verify: the cluster has run no import; allowed: verify redis://host:port");
    }
    ServerUrl source = options.redis(latest == null ? words.get(1) : latest.text("source"));
    Selection selection =
        options.selection(latest == null ? Selection.of(source) : Selection.of(latest));
    node.requireAnswer();
    RedisProbe.requireAnswer(source);
    Report report = output.newReport();
    Verification verification =
        new Verification(
            new Verification.Options(
                source,
                node.url(node.address()),
                selection,
                options.keysPerSecond(Verification.USUAL_KEYS_PER_SECOND)),
            report);
    return new Foreground(output, report)
        .run(() -> {
          verification.run(output::print);
          output.note(
              MigrationOutput.format(
                  "keys compared: %,d; different: %,d; changing, so not verified: %,d",
                  verification.compared(), verification.differences(), verification.changing()));
          output.result(
              Map.of(
                  "compared", verification.compared(),
                  "different", verification.differences(),
                  "changing", verification.changing()),
              List.of());
          return verification.differences() + verification.changing() == 0 ? 0 : UserError.OTHER;
        });
  }
}
