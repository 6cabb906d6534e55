package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.failover.CartwheelGroup;
import io.cartwheel.conformance.bench.failover.RedisGroup;
import io.cartwheel.conformance.bench.failover.ReplicaGroup;
import io.cartwheel.conformance.bench.failover.Trial;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.FreePorts;
import io.cartwheel.conformance.bench.server.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/**
 * Acknowledged writes lost, and seconds without service, when the master's machine fails. The
 * trials run one at a time, each on new servers, so that none measures the load of another.
 */
record Failover(BenchOptions options, Sandbox sandbox, Path home, Consumer<String> progress)
    implements Experiment {
  private static final long BUILD_MILLIS = TimeUnit.MINUTES.toMillis(20);

  private interface GroupFactory {
    ReplicaGroup create(List<Integer> ports, List<Integer> sparePorts) throws IOException;
  }

  private record Scenario(String store, String name, Trial.Fault fault, GroupFactory factory) {}

  @Override
  public List<String> run(Report report) throws IOException {
    // Otherwise each launcher would make the archive of a new build's classes.
    sandbox.run(List.of(launcher().toString(), "class-archive"), BUILD_MILLIS);
    List<Scenario> scenarios = scenarios();
    List<List<Trial.Outcome>> rounds = new ArrayList<>();
    while (rounds.size() < options.rounds()) {
      progress.accept("round " + (rounds.size() + 1) + " of " + options.rounds());
      rounds.add(round(scenarios));
    }
    Table table =
        new Table(
            "Master's machine",
            List.of(
                "Acknowledged", "Lost", "Seconds without service", "The same beside the master"));
    for (int i = 0; i < scenarios.size(); i++) {
      int index = i;
      List<Trial.Outcome> outcomes = rounds.stream().map(round -> round.get(index)).toList();
      table.row(
          scenarios.get(i).name(),
          List.of(
              Figure.whole(outcomes.stream().mapToInt(Trial.Outcome::acknowledged).sum()),
              Figure.whole(outcomes.stream().mapToInt(Trial.Outcome::lost).sum()),
              medianAndRange(outcomes, Trial.Outcome::majoritySeconds),
              medianAndRange(outcomes, Trial.Outcome::minoritySeconds)));
    }
    report.section("Failover");
    report.text(
        String.format(
            Locale.ROOT,
            "Three machines, each with a server and a Sentinel. The master's fails for %s s. A Jedis"
                + " on another machine and one beside the master each write up to %d new keys a"
                + " second. Rounds: %d. Writes are their sums. Seconds add up the waits of %d ms or more"
                + " for an acknowledgement, and are the median of the rounds, with their range.",
            Figure.tenths(options.outageMillis() / 1e3),
            Trial.WRITES_PER_SECOND,
            options.rounds(),
            Trial.LEAST_GAP_MILLIS));
    report.table(table);
    return List.of();
  }

  private Path launcher() {
    return home.resolve("deploy/bin/cartwheel").toAbsolutePath();
  }

  private List<Scenario> scenarios() {
    List<Scenario> scenarios = new ArrayList<>();
    for (Trial.Fault fault : options.faults()) {
      String prefix = fault.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": ";
      for (RedisGroup.Setup setup : RedisGroup.Setup.values()) {
        scenarios.add(
            new Scenario(
                "redis",
                prefix + setup.label,
                fault,
                (ports, spare) -> new RedisGroup(sandbox, ports, setup)));
      }
      scenarios.add(
          new Scenario(
              "sentinel",
              prefix + "Cartwheel, Sentinel",
              fault,
              (ports, spare) ->
                  new CartwheelGroup(
                      sandbox, ports, launcher(), List.of(), CartwheelGroup.Setup.DEFAULTS)));
      scenarios.add(
          new Scenario(
              "gateway",
              prefix + "Cartwheel, gateway",
              fault,
              (ports, spare) ->
                  new CartwheelGroup(
                      sandbox, ports, launcher(), spare, CartwheelGroup.Setup.DEFAULTS)));
      scenarios.add(
          new Scenario(
              "recommended",
              prefix + "Cartwheel, recommended setup",
              fault,
              (ports, spare) ->
                  new CartwheelGroup(
                      sandbox, ports, launcher(), spare, CartwheelGroup.Setup.RECOMMENDED)));
    }
    scenarios.removeIf(scenario -> !options.stores().contains(scenario.store()));
    return scenarios;
  }

  private List<Trial.Outcome> round(List<Scenario> scenarios) throws IOException {
    List<Trial.Outcome> outcomes = new ArrayList<>();
    int machines = ReplicaGroup.MACHINES;
    for (Scenario scenario : scenarios) {
      progress.accept(scenario.name());
      List<Integer> ports = FreePorts.row(2 * machines);
      try (ReplicaGroup group =
          scenario
              .factory()
              .create(ports.subList(0, machines), ports.subList(machines, ports.size()))) {
        group.start();
        group.awaitWhole();
        outcomes.add(Trial.run(group, scenario.fault(), options.outageMillis()));
      }
    }
    return outcomes;
  }

  private static String medianAndRange(
      List<Trial.Outcome> outcomes, ToDoubleFunction<Trial.Outcome> figure) {
    List<Double> values = outcomes.stream().map(figure::applyAsDouble).toList();
    if (values.size() == 1) {
      return Figure.tenths(values.get(0));
    }
    return Figure.tenths(Samples.median(values))
        + " ("
        + Figure.tenths(Collections.min(values))
        + " to "
        + Figure.tenths(Collections.max(values))
        + ")";
  }
}
