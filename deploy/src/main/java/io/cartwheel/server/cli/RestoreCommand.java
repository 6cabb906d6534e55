package io.cartwheel.server.cli;

import static io.cartwheel.resp.command.backup.RestorerCommands.MAX_PARTS;
import static io.cartwheel.server.cli.MigrationOutput.format;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.backup.BackupJob;
import io.cartwheel.server.backup.Catalog;
import io.cartwheel.server.backup.ClusterPoint;
import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.Forecast;
import io.cartwheel.server.backup.Manifest;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RingPart;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.OutdatedNodeException;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.NeutralLocale;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code cartwheel restore}: loads a backup into a running cluster. */
@Command(
    name = "restore",
    customSynopsis = {
      "cartwheel restore PLACE [ID] [OPTION...]",
      "       cartwheel restore --point-before TIME [OPTION...]"
    },
    description = {
      "Load a backup into a running cluster of any size.",
      "Without --merge, --overwrite or --replace, it refuses a target that has any of"
          + " the selected keys. It overwrites libraries, keyspaces and users of the same"
          + " name, except as --also says.",
      NodeOptions.PASSWORD_HELP
    })
final class RestoreCommand implements Callable<Integer> {
  /** For how long it waits for a backup under way to end, or for a member to return. */
  private static final Duration POINT_PATIENCE = Duration.ofSeconds(20);

  /** The time for deleting the copy of a recovery point after Ctrl-C or SIGTERM. */
  private static final int STOP_SECONDS = 25;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "PLACE",
      description = StoreOptions.PLACE_HELP)
  private String place = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "The backup, as backup list names it. Default: the latest.")
  private @Nullable String id;

  @Mixin private NodeOptions node = new NodeOptions();
  @Mixin private StoreOptions store = new StoreOptions();

  @Option(
      names = "--cluster",
      paramLabel = "NAME|ID",
      description =
          "Whose latest backup to take, if the place has several clusters. Default: the target's.")
  private @Nullable String cluster;

  @Option(
      names = "--before",
      paramLabel = "TIME",
      description =
          "Take the latest backup from before this time, such as "
              + TimeText.EXAMPLES
              + ". It also takes the times that date and journalctl print. A time without a zone"
              + " is refused if local time and UTC select different backups.")
  private @Nullable String before;

  @Option(
      names = "--point-before",
      paramLabel = "TIME",
      description =
          "In place of a backup, take the keys of the cluster's latest recovery point from"
              + " before this time. It changes no user, library or keyspace, and does not go with"
              + " --part.")
  private @Nullable String pointBefore;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description =
          "Only the keys that begin with this, and nothing but keys. It is plain text, not"
              + " a pattern.")
  private String prefix = "";

  // --key is the private key of a client certificate, as in redis-cli.
  @Option(
      names = "--key-name",
      paramLabel = "NAME",
      description =
          "Only the key with exactly this name, in each selected database. It reads only"
              + " the segments around the key, whereas --prefix reads the whole backup.")
  private List<String> keyNames = new ArrayList<>();

  @Option(
      names = "--db",
      paramLabel = "N",
      split = ",",
      converter = MigrationOptions.Natural.class,
      description = "Only the keys of this database, and nothing but keys; can be repeated.")
  private List<Integer> databases = new ArrayList<>();

  @Option(
      names = "--into-db",
      paramLabel = "N",
      converter = MigrationOptions.Natural.class,
      description =
          "Write the keys of one database (--db; default: 0) into this one, beside the live"
              + " keys. The other options then apply to this database, and so do its keyspaces.")
  private @Nullable Integer intoDatabase;

  @Option(
      names = "--accept-drop",
      description =
          "Take the latest backup even if it has under half the keys of the last good one.")
  private boolean acceptsDrop;

  @Option(
      names = "--merge",
      description =
          "Keep the target's keys, users, libraries and keyspaces, and add those that it"
              + " lacks. The elements of a key that both have are not combined.")
  private boolean merges;

  @Option(
      names = "--overwrite",
      description =
          "Replace the keys that the backup has, and leave all others. A key that has"
              + " expired since the backup leaves the live one alone.")
  private boolean overwrites;

  @Option(
      names = "--replace",
      description =
          "First delete the target's selected keys, and its libraries. Users and keyspaces"
              + " that the backup lacks stay.")
  private boolean replaces;

  @Option(
      names = "--resume",
      description =
          "Continue the target's interrupted restore, if any, from any machine. Give the"
              + " same backup and selection; the target has stored the other options.")
  private boolean resumes;

  @Option(
      names = "--part",
      paramLabel = "I/N",
      converter = PartName.class,
      description =
          "Restore part I of N, where N is at most "
              + MAX_PARTS
              + ". Run all N at once, on any machines;"
              + " each ends when all are complete.")
  private RingPart part = RingPart.WHOLE;

  @Option(
      names = "--skip",
      paramLabel = "KIND",
      split = ",",
      converter = KindName.class,
      description =
          "Leave the target's keyspaces, functions, scripts or users as they are. With levels, only the keyspaces that would be weakened.")
  private List<Kind> skipped = new ArrayList<>();

  @Option(
      names = "--also",
      paramLabel = "KIND",
      split = ",",
      converter = KindName.class,
      description =
          "In a target that has keys or changed users, also restore the users, or the levels: keyspaces that lower a consistency level or fsync.")
  private List<Kind> asked = new ArrayList<>();

  @Option(
      names = "--skip-unfit",
      description =
          "With --replace or --overwrite, go on without the keys that are beyond the"
              + " target's limits. --replace still deletes them in the target.")
  private boolean skipsUnfit;

  @Option(
      names = "--dry-run",
      description =
          "Write nothing; check that the backup is whole and fits the target, count the"
              + " keys that would change, and list the changes of users, functions and keyspaces."
              + " The exit code is 1 if anything does not fit.")
  private boolean isDryRun;

  @Mixin private final BackupOutput output = new BackupOutput();

  static final class KindName implements ITypeConverter<Kind> {
    @Override
    public Kind convert(String text) {
      return Stream.of(Kind.values())
          .filter(kind -> kind.name().equalsIgnoreCase(text))
          .findFirst()
          .orElseThrow(() ->
              new TypeConversionException("allowed: keyspaces, functions, scripts, users, levels"));
    }
  }

  static final class PartName implements ITypeConverter<RingPart> {
    @Override
    public RingPart convert(String text) {
      String[] numbers = text.split("/", -1);
      try {
        if (numbers.length == 2) {
          return new RingPart(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
        }
      } catch (IllegalArgumentException e) {
        // The message below fits every mistake.
      }
      throw new TypeConversionException(
          "expected a part and the number of parts, such as 2/4; at most " + MAX_PARTS);
    }
  }

  private Mode mode() {
    if (merges && replaces) {
      throw UserError.usage("restore: --merge and --replace exclude each other");
    } else if (overwrites && (merges || replaces)) {
      throw UserError.usage(
          "restore: --overwrite and " + (merges ? "--merge" : "--replace") + " exclude each other");
    }
    return merges ? Mode.MERGE : overwrites ? Mode.OVERWRITE : replaces ? Mode.REPLACE : Mode.EMPTY;
  }

  @Override
  public Integer call() {
    if (pointBefore != null
        && (!place.isEmpty() || before != null || cluster != null || !part.isWhole())) {
      throw UserError.usage(
          "restore: --point-before takes no directory, --before, --cluster or --part");
    } else if (pointBefore == null && place.isEmpty()) {
      throw UserError.usage("restore: no directory given");
    } else if (id != null && cluster != null) {
      throw UserError.usage("restore: a backup's ID and --cluster exclude each other");
    } else if (id != null && before != null) {
      throw UserError.usage("restore: a backup's ID and --before exclude each other");
    } else if (!keyNames.isEmpty() && !prefix.isEmpty()) {
      throw UserError.usage("restore: --key-name and --prefix exclude each other");
    } else if (!Kind.RISKY.containsAll(asked) || !Collections.disjoint(asked, skipped)) {
      throw UserError.usage("restore: --also takes users and levels, unless --skip names them");
    } else if (keyNames.size() > 1) {
      throw UserError.usage("restore: --key-name selects one key; run a restore for each");
    } else if (intoDatabase != null && Set.copyOf(databases).size() > 1) {
      throw UserError.usage(
          "restore: --into-db takes the keys of one --db; run a restore for each");
    }
    BackupChoice choice =
        before == null
            ? null
            : new BackupChoice(before, ZonedDateTime.now(NeutralLocale.machineZone()));
    boolean isOneKey = !keyNames.isEmpty();
    String selection = isOneKey ? keyNames.get(0) : prefix;
    UserError.requireDecoded(isOneKey ? "option --key-name" : "option --prefix", selection);
    RestoreOptions options =
        new RestoreOptions(
            mode(),
            selection.getBytes(UTF_8),
            new TreeSet<>(intoDatabase != null && databases.isEmpty() ? List.of(0) : databases),
            pointBefore == null ? Set.copyOf(skipped) : Set.of(Kind.values()),
            resumes,
            part,
            skipsUnfit,
            isOneKey,
            Set.copyOf(asked),
            intoDatabase);
    if (prefix.endsWith("*")) {
      output.note("warning: --prefix is no pattern, so its * matches only a *");
    }
    if (pointBefore != null) {
      String time = pointBefore;
      node.requireAnswer();
      return new StopSignal(output::note, STOP_SECONDS)
          .run(() -> restorePoint(time, options), () -> true);
    }
    try (Repository repository = store.open(place, Store.Use.READ, output)) {
      String found = repository.find(id);
      node.requireAnswer();
      ServerUrl target = node.url(node.address());
      if (id == null) {
        Catalog catalog = Catalog.read(repository, output);
        found =
            choice == null
                ? catalog.latest(cluster, target, output)
                : choice.among(catalog.candidates(cluster, target, output), output::say);
        if (!acceptsDrop) {
          catalog.requireGood(found);
        }
      }
      return restore(repository, found, target, options);
    } catch (OutdatedNodeException e) {
      throw node.failure(e);
    } catch (IOException e) {
      throw output.failure(e);
    }
  }

  /** Copies the selected keys of the point into a temporary backup, and restores that. */
  private int restorePoint(String time, RestoreOptions options) throws IOException {
    ServerUrl target = node.url(node.address());
    ClusterPoint point = BackupChoice.pointBefore(time, target, output::say);
    Path directory = Files.createTempDirectory("cartwheel-point");
    try (Repository repository = store.open(directory.toString(), Store.Use.ADD, output)) {
      Manifest copy =
          new BackupJob(repository, target, output)
              .ofPoint(point)
              .selecting(options)
              .run(POINT_PATIENCE);
      return restore(repository, copy.id(), target, options);
    } finally {
      DurableFiles.deleteTree(directory);
    }
  }

  private int restore(Repository repository, String found, ServerUrl target, RestoreOptions options)
      throws IOException {
    RestoreJob job = new RestoreJob(repository, target, options, output);
    if (isDryRun) {
      Forecast forecast = job.dryRun(found);
      summarize(found, forecast);
      if (forecast.unfit() > 0) {
        throw new IOException(format("keys that do not fit the target: %,d", forecast.unfit()));
      }
      return 0;
    }
    Counts counts = job.run(found);
    summarize(found, counts);
    if (counts.failed() > 0) {
      throw new IOException(
          format(
              "keys that failed: %,d; %s has named each. Remove the cause, and restore them with --prefix",
              counts.failed(),
              !part.isWhole() ? "its part" : resumes ? "this or an earlier run" : "this run"));
    }
    return 0;
  }

  private void summarize(String backup, Forecast forecast) {
    List<String> lines = new ArrayList<>(List.of("backup: " + backup));
    lines.add(format("keys to create: %,d", forecast.created()));
    lines.add(format("keys to replace: %,d", forecast.replaced()));
    lines.add(format("keys to delete: %,d", forecast.deleted()));
    if (forecast.kept() > 0) {
      lines.add(format("keys to keep, because the target has them: %,d", forecast.kept()));
    }
    if (forecast.expired() > 0) {
      lines.add(format("keys to leave out, because they have expired: %,d", forecast.expired()));
    }
    lines.add("dry run: nothing was changed");
    output.result(
        Map.of(
            "backup", backup,
            "dry-run", true,
            "created", forecast.created(),
            "replaced", forecast.replaced(),
            "deleted", forecast.deleted(),
            "kept", forecast.kept(),
            "expired", forecast.expired(),
            "unfit", forecast.unfit()),
        lines);
  }

  private void summarize(String backup, Counts counts) {
    List<String> lines = new ArrayList<>(List.of("backup: " + backup));
    if (!part.isWhole()) {
      lines.add("parts restored: all " + part.count());
    }
    lines.add(format("keys restored: %,d", counts.written()));
    if (counts.kept() > 0) {
      lines.add(format("keys kept, because the target had them: %,d", counts.kept()));
    }
    if (counts.expired() > 0) {
      lines.add(format("keys left out, because they have expired: %,d", counts.expired()));
    }
    output.result(
        Map.of(
            "backup", backup,
            "dry-run", false,
            "written", counts.written(),
            "kept", counts.kept(),
            "expired", counts.expired(),
            "failed", counts.failed()),
        lines);
  }
}
