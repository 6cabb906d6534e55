package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.TimedProcedure.Steps;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.OpenLoop;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.OperatedCluster;
import io.cartwheel.conformance.bench.server.Sandbox;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The rates of the procedures whose time grows with the data, on uncached data under client load.
 * One cluster is filled and backed up. The backup is restored into another, which then has a member
 * restarted, refilled and added.
 */
@NullMarked
record Maintenance(
    BenchOptions options,
    Sandbox sandbox,
    Launcher checkout,
    Launcher commit,
    Consumer<String> progress)
    implements Experiment {
  private static final int USUAL_COMMANDS_PER_SECOND = 100;
  private static final int PIPELINE = 16;
  private static final double GIGABYTE = 1 << 30;

  /** A backup and a restore of so many other keys precede those that are measured. */
  private static final int REHEARSAL_KEYS = 20_000;

  /** So light that the JIT compilers get most of the machine. */
  private static final int WARM_UP_CONNECTIONS = 2;

  /** A fourth node gets this share of the keys. */
  private static final double JOINED_SHARE = 0.75;

  /** The estimates allow so long for a procedure: a working day, or a third of a daily schedule. */
  private static final int ADVISED_HOURS = 8;

  private static final String BACKUP = "backup";
  private static final String RESTORE = "restore";
  private static final String RESTART = "restart after a kill";
  private static final String REFILL = "refill";
  private static final String JOIN = "join";
  private static final String OF_COMMIT = ", commit";

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Maintenance of uncached data");
    report.text(
        ("Three members and a gateway run on the files of `cartwheel init`. Clients send %d commands"
                + " per second. Rates count one copy of the names and values. Times leave out the"
                + " start of a JVM.")
            .formatted(rate().perSecond()));
    List<String> failures = new ArrayList<>();
    for (String kind : options.data()) {
      new Round(kind, failures).run(report);
    }
    return failures;
  }

  private OpenLoop.Rate rate() {
    return new OpenLoop.Rate(
        options.rates().isEmpty() ? USUAL_COMMANDS_PER_SECOND : options.rates().get(0),
        OperatedCluster.PATIENCE_MILLIS);
  }

  /** All procedures on one kind of data. */
  private final class Round {
    private final DataSet data;
    private final DataSet rehearsal;
    private final String backup = sandbox.newDirectory().toString();
    private final String rehearsalBackup = sandbox.newDirectory().toString();
    private final Map<String, TimedProcedure> timed = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> failures;

    Round(String kind, List<String> failures) throws IOException {
      int valueBytes = options.valueBytes().get(0);
      this.data = DataSet.of(kind, "d:", options.keys(), valueBytes);
      this.rehearsal = DataSet.of(kind, "r:", Math.min(options.keys(), REHEARSAL_KEYS), valueBytes);
      this.failures = failures;
    }

    void run(Report report) throws IOException {
      if (options.against()) {
        // A release restores no backup of a later cluster version.
        backUp(commit, BACKUP + OF_COMMIT);
        restoreAndRefill(commit, OF_COMMIT);
        restoreAndRefill(checkout, "");
      } else {
        backUp(checkout, BACKUP);
        measureAllOnRestored();
      }
      report.text(
          "%s: %s MB. Each procedure but the restore also handles the %s MB of the warm-up."
              .formatted(
                  data.description(),
                  Figure.whole(data.bytes() / TimedProcedure.MEGABYTE),
                  Figure.whole(rehearsal.bytes() / TimedProcedure.MEGABYTE)));
      Table table = new Table("procedure", TimedProcedure.COLUMNS);
      timed.forEach((name, procedure) -> table.row(name, procedure.figures()));
      report.table(table);
      for (String note : notes) {
        report.text(note);
      }
      report.text(options.against() ? ratios(RESTORE) + " " + ratios(REFILL) : estimate());
    }

    private double allBytes() {
      return data.bytes() + rehearsal.bytes();
    }

    private void backUp(Launcher launcher, String name) throws IOException {
      try (OperatedCluster cluster = launcher.startOperated()) {
        fill(cluster, rehearsal);
        cluster.runTool("backup", "create", rehearsalBackup);
        fill(cluster, data);
        warmUp(cluster);
        Steps steps =
            new Steps(
                () -> {},
                () -> cluster.runTool("backup", "create", backup),
                cluster.toolStartNanos());
        measure(name, cluster, data.strings(), allBytes(), steps);
      }
    }

    private void restoreAndRefill(Launcher launcher, String suffix) throws IOException {
      try (OperatedCluster cluster = launcher.startOperated()) {
        restore(cluster, RESTORE + suffix);
        refill(cluster, REFILL + suffix);
      }
    }

    private void measureAllOnRestored() throws IOException {
      try (OperatedCluster cluster = checkout.startOperated()) {
        restore(cluster, RESTORE);
        cluster.killVictim();
        measure(RESTART, cluster, data.strings(), allBytes(), restartOfVictim(cluster));
        refill(cluster, REFILL);
        cluster.planJoin();
        Steps join = new Steps(() -> {}, cluster::commitJoin, 0);
        measure(JOIN, cluster, data.strings(), JOINED_SHARE * allBytes(), join);
      }
    }

    private void restore(OperatedCluster cluster, String name) throws IOException {
      cluster.awaitWhole();
      cluster.runTool("restore", rehearsalBackup, "--prefix", rehearsal.prefix());
      warmUp(cluster);
      TimedProcedure.Step work =
          () ->
              cluster
                  .runTool("restore", backup, "--prefix", data.prefix())
                  .lines()
                  .filter(line -> line.contains("by commands"))
                  .distinct()
                  .forEach(line -> notes.add("The " + name + " has said: " + line));
      Steps steps = new Steps(() -> {}, work, cluster.toolStartNanos());
      // Clients must stay away from the keys that are being restored.
      measure(name, cluster, rehearsal.strings(), data.bytes(), steps);
      cluster.awaitWhole();
    }

    private void refill(OperatedCluster cluster, String name) throws IOException {
      cluster.killVictim();
      cluster.deleteVictimsData();
      measure(name, cluster, data.strings(), allBytes(), restartOfVictim(cluster));
    }

    private Steps restartOfVictim(OperatedCluster cluster) {
      return new Steps(cluster::startVictim, cluster::awaitWhole, 0);
    }

    private void fill(OperatedCluster cluster, DataSet keys) throws IOException {
      progress.accept("writing " + keys.description());
      ClosedLoop.Shape shape =
          new ClosedLoop.Shape(cluster.memberPorts(), Capacity.CONNECTIONS, PIPELINE);
      ClosedLoop.Until all = ClosedLoop.Until.commands(keys.keys());
      addErrors("filling", ClosedLoop.run(shape, keys.fill(), all).errors());
      cluster.awaitWhole();
    }

    private void warmUp(OperatedCluster cluster) throws IOException {
      progress.accept("warm-up");
      ClosedLoop.Shape shape = new ClosedLoop.Shape(cluster.gatewayPorts(), WARM_UP_CONNECTIONS, 1);
      ClosedLoop.Load load = rehearsal.strings().mixed();
      ClosedLoop.Until step = ClosedLoop.Until.millis(options.millis());
      WarmUp.run(
          cluster.servers(),
          options.nodeWarmUpMillis(),
          () -> addErrors("warm-up", ClosedLoop.run(shape, load, step).errors()));
    }

    private void measure(
        String name, OperatedCluster cluster, Workload load, double bytes, Steps steps)
        throws IOException {
      progress.accept(name);
      try {
        TimedProcedure procedure = TimedProcedure.run(cluster, load, rate(), bytes, steps);
        addErrors(name, procedure.clients().errors());
        timed.put(name, procedure);
      } catch (IOException e) {
        throw new IOException(name + ": " + e.getMessage(), e);
      }
    }

    private void addErrors(String name, Map<String, Long> errors) {
      errors.forEach((text, count) -> failures.add(name + ": " + count + " x " + text));
    }

    private String ratios(String name) {
      TimedProcedure before = timed.get(name + OF_COMMIT);
      TimedProcedure after = timed.get(name);
      return String.format(
          Locale.ROOT,
          "The checkout's %s over the commit's: rate %.2f, CPU %.2f, p99 %.2f.",
          name,
          after.bytesPerSecond() / before.bytesPerSecond(),
          after.cost().cpuSeconds() / before.cost().cpuSeconds(),
          after.p99Micros() / before.p99Micros());
    }

    private String estimate() {
      return ("**Estimate:** at these rates, every procedure ends within %d hours for up to %s GB a"
              + " node, and %s GB of distinct data in a cluster.")
          .formatted(
              ADVISED_HOURS,
              advisedGigabytes(RESTART, REFILL, JOIN),
              advisedGigabytes(BACKUP, RESTORE));
    }

    private String advisedGigabytes(String... names) {
      double slowest =
          Stream.of(names).mapToDouble(name -> timed.get(name).bytesPerSecond()).min().orElse(0);
      return Figure.whole(slowest * TimeUnit.HOURS.toSeconds(ADVISED_HOURS) / GIGABYTE);
    }
  }
}
