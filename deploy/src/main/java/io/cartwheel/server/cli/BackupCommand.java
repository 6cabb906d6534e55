package io.cartwheel.server.cli;

import static io.cartwheel.server.cli.MigrationOutput.format;
import static io.cartwheel.server.cli.MigrationOutput.size;

import io.cartwheel.server.backup.BackupJob;
import io.cartwheel.server.backup.Manifest;
import io.cartwheel.server.backup.Pruner;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.Verifier;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code cartwheel backup}: makes, lists, checks and deletes the backups in a place. */
@Command(
    name = "backup",
    customSynopsis = {
      "cartwheel backup create PLACE [OPTION...]",
      "       cartwheel backup list PLACE",
      "       cartwheel backup verify PLACE [ID]",
      "       cartwheel backup prune PLACE [--keep COUNT] [--keep-days DAYS] [--cluster NAME|ID]",
      "       cartwheel backup point|points|drop-points [OPTION...]"
    },
    description = {
      "Back up the whole cluster while it serves, and look after the backups.",
      NodeOptions.PASSWORD_HELP
    })
final class BackupCommand implements Callable<Integer> {
  private static final String ACTIONS = "create, list, verify, prune, point, points, drop-points";

  /** The time for releasing the lock after SIGTERM. Kubernetes kills a pod after 30 seconds. */
  private static final int STOP_SECONDS = 25;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = "One of: " + ACTIONS + ".")
  private String action = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PLACE",
      description = StoreOptions.PLACE_HELP)
  private String place = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "ID",
      description = "The backup to verify. Default: all.")
  private @Nullable String id;

  @Mixin private NodeOptions node = new NodeOptions();
  @Mixin private StoreOptions store = new StoreOptions();

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      converter = MigrationOptions.Natural.class,
      description = "For how long create or point tries again while it cannot begin. Default: 20.")
  private int waitSeconds = 20;

  @Option(
      names = "--accept-drop",
      description =
          "Count this backup as good, even with under half the keys of the last good one.")
  private boolean acceptsDrop;

  @Option(
      names = "--point-before",
      paramLabel = "TIME",
      description =
          "Save the latest recovery point from before this time, into an empty place. The"
              + " users, libraries and scripts in it are those of the present.")
  private @Nullable String pointBefore;

  @Option(
      names = "--keep",
      paramLabel = "COUNT",
      converter = Positive.class,
      description = "Prune keeps so many of the latest backups of each cluster.")
  private @Nullable Integer keptCount;

  @Option(
      names = "--keep-days",
      paramLabel = "DAYS",
      converter = Positive.class,
      description =
          "Prune keeps the backups of so many days, and the latest. Without either option it"
              + " deletes only what interrupted backups have left.")
  private @Nullable Integer keptDays;

  @Option(
      names = "--cluster",
      paramLabel = "NAME|ID",
      description = "Prune only the backups of this cluster.")
  private @Nullable String cluster;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private final BackupOutput output = new BackupOutput();

  static final class Positive extends WholeNumber {
    Positive() {
      super(1, 999_999);
    }
  }

  @Override
  public Integer call() {
    try {
      return switch (action) {
        case "create" -> create();
        case "list" -> list();
        case "verify" -> verify();
        case "prune" -> prune();
        case "point" -> onPoints("--wait").take(Duration.ofSeconds(waitSeconds));
        case "points" -> onPoints().list();
        case "drop-points" -> onPoints().drop();
        default ->
            throw UserError.usage(
                "backup: %s; %s"
                    .formatted(
                        action.isEmpty() ? "no action given" : "unknown action",
                        Typos.advice(action, List.of(ACTIONS.split(", ", -1)))));
      };
    } catch (IOException e) {
      throw output.failure(e);
    }
  }

  /** Refuses arguments that would have no effect. */
  private String checkedPlace(List<String> allowed) {
    if (place.isEmpty()) {
      throw UserError.usage("backup " + action + ": no directory given");
    } else if (id != null && !action.equals("verify")) {
      throw UserError.usage("backup " + action + ": only one directory can be given");
    }
    requireOnly(Stream.concat(allowed.stream(), StoreOptions.NAMES.stream()).toList());
    return place;
  }

  private PointActions onPoints(String... allowed) {
    if (!place.isEmpty()) {
      throw UserError.usage(
          "backup " + action + " takes no directory: recovery points stay at the members");
    }
    requireOnly(Stream.concat(NodeOptions.NAMES.stream(), Stream.of(allowed)).toList());
    node.requireAnswer();
    return new PointActions(node.url(node.address()), output);
  }

  private void requireOnly(List<String> allowed) {
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!allowed.contains(option.longestName()) && !option.longestName().equals("--json")) {
        throw UserError.usage(
            "option " + option.longestName() + " does not apply to backup " + action);
      }
    }
  }

  private int create() throws IOException {
    String checked =
        checkedPlace(
            Stream.concat(
                    NodeOptions.NAMES.stream(),
                    Stream.of("--wait", "--accept-drop", "--point-before"))
                .toList());
    node.requireAnswer();
    return new StopSignal(output::note, STOP_SECONDS).run(() -> createIn(checked), () -> true);
  }

  private int createIn(String checked) throws IOException {
    try (Repository repository = store.open(checked, Store.Use.ADD, output)) {
      ServerUrl member = node.url(node.address());
      BackupJob job = new BackupJob(repository, member, output).acceptingDrop(acceptsDrop);
      if (pointBefore != null) {
        job.ofPoint(BackupChoice.pointBefore(pointBefore, member, output::note));
      }
      Manifest made = job.run(Duration.ofSeconds(waitSeconds));
      Manifest.Facts facts = made.facts();
      if (!facts.absentNodes().isEmpty()) {
        output.note("made without these nodes, which are down: " + facts.absentNodes());
      }
      if (made.drop() != null) {
        output.note(
            "warning: "
                + made.drop().describe(made.id(), facts.allKeys())
                + ", which prune will keep; if the keys were meant to go, run backup create --accept-drop");
      }
      output.result(
          objectOf(made),
          List.of(
              "backup: " + made.id(),
              format("keys: %,d", facts.allKeys()),
              "size: " + size(made.bytes()) + ", of which new: " + size(facts.addedBytes()),
              "pause of transactions and collection writes: " + facts.pauseMillis() + " ms"));
    }
    return 0;
  }

  private static Map<String, Object> objectOf(Manifest manifest) {
    Manifest.Facts facts = manifest.facts();
    Map<String, Object> object =
        new HashMap<>(
            Map.of(
                "id", manifest.id(),
                "state", "finished",
                "time", facts.time().toString(),
                "cluster", facts.clusterName(),
                "cluster-id", manifest.clusterId(),
                "keys", facts.allKeys(),
                "bytes", manifest.bytes(),
                "new-bytes", facts.addedBytes(),
                "pause-ms", facts.pauseMillis(),
                "absent-nodes",
                    Stream.of(facts.absentNodes().split(",", -1))
                        .filter(name -> !name.isEmpty())
                        .toList()));
    if (manifest.drop() != null) {
      object.put("last-good", manifest.drop().goodId());
    }
    return object;
  }

  /** One backup of the list, for people and for {@code --json}. */
  private record Listed(List<String> row, Map<String, Object> object) {
    static Listed withoutFacts(String id, String state) {
      return new Listed(
          List.of(id, state, "-", "-", "-", "-", "-", "-"), Map.of("id", id, "state", state));
    }
  }

  private int list() throws IOException {
    try (Repository repository = store.open(checkedPlace(List.of()), Store.Use.READ, output)) {
      List<Listed> all = new ArrayList<>();
      for (String one : repository.ids()) {
        all.add(describe(repository, one));
      }
      repository.unfinishedIds().forEach(one -> all.add(Listed.withoutFacts(one, "unfinished")));
      String table =
          TextTable.of(
              List.of("id", "state", "cluster", "keys", "size", "new", "pause", "cluster-id"),
              all.stream().map(Listed::row).toList());
      output.result(all.stream().map(Listed::object).toList(), List.of(table));
    }
    return 0;
  }

  private Listed describe(Repository repository, String one) throws IOException {
    try {
      Manifest manifest = repository.manifest(one);
      Manifest.Facts facts = manifest.facts();
      List<String> row =
          List.of(
              one,
              manifest.drop() == null ? "finished" : "shrunk",
              facts.clusterName(),
              format("%,d", facts.allKeys()),
              size(manifest.bytes()),
              size(facts.addedBytes()),
              facts.pauseMillis() + " ms",
              manifest.clusterId().isEmpty() ? "-" : manifest.clusterId());
      return new Listed(row, objectOf(manifest));
    } catch (Store.UnavailableException e) {
      throw e;
    } catch (IOException e) {
      output.note(FailureText.of(e));
      return Listed.withoutFacts(one, "unreadable");
    }
  }

  private int verify() throws IOException {
    try (Repository repository = store.open(checkedPlace(List.of()), Store.Use.READ, output)) {
      if (id == null) {
        repository.unfinishedIds().forEach(one -> output.note(one + ": unfinished, so no backup"));
      }
      String found = repository.find(id);
      Verifier verifier = new Verifier(repository, output);
      boolean areWhole = true;
      List<Map<String, Object>> verdicts = new ArrayList<>();
      for (String one : id == null ? repository.ids() : List.of(found)) {
        boolean isWhole = verifier.verify(one, output::say);
        output.say(one + (isWhole ? ": ok" : ": DAMAGED"));
        verdicts.add(Map.of("id", one, "ok", isWhole));
        areWhole &= isWhole;
      }
      output.result(verdicts, List.of());
      return areWhole ? 0 : UserError.OTHER;
    }
  }

  private int prune() throws IOException {
    String checked = checkedPlace(List.of("--keep", "--keep-days", "--cluster"));
    int count = keptCount != null ? keptCount : keptDays != null ? 1 : Integer.MAX_VALUE;
    Instant since = keptDays == null ? Instant.MAX : Instant.now().minus(keptDays, ChronoUnit.DAYS);
    try (Repository repository = store.open(checked, Store.Use.PRUNE, output)) {
      Pruner.Outcome outcome =
          Pruner.prune(repository, new Pruner.Retention(count, since, cluster), output);
      List<String> lines = new ArrayList<>();
      outcome.deleted().forEach(one -> lines.add("deleted: " + one));
      lines.add("backups kept: " + outcome.kept());
      lines.add("freed: " + size(outcome.freedBytes()));
      output.result(
          Map.of(
              "deleted",
              outcome.deleted(),
              "kept",
              outcome.kept(),
              "freed-bytes",
              outcome.freedBytes()),
          lines);
    }
    return 0;
  }
}
