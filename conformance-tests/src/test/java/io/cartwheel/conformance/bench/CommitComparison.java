package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.CommandCosts.Line;
import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The commands of {@link CommandCosts} on the checkout and on another commit. Both clusters stay up
 * and take turns, so that a change in the machine's speed affects both.
 */
record CommitComparison(
    BenchOptions options,
    Sandbox sandbox,
    Launcher checkout,
    Launcher commit,
    Consumer<String> progress)
    implements Experiment {
  private static final List<String> COLUMNS =
      List.of(
          "commit, per second",
          "CPU us",
          "checkout, per second",
          "CPU us",
          "rate ratio",
          "CPU ratio");

  @Override
  public List<String> run(Report report) throws IOException {
    report.text(
        "Each ratio is the checkout's figure over the commit's: the median of "
            + options.rounds()
            + " rounds, and their range. CPU time is per command, of all nodes, without the JIT compiler's threads.");
    for (int nodes : options.nodes()) {
      report.table(compare(new Deployment(nodes, "everysec")));
    }
    return List.of();
  }

  private Table compare(Deployment deployment) throws IOException {
    Table table = new Table(deployment.name(), COLUMNS);
    List<Line> lines = CommandCosts.lines(options);
    try (Servers ofCommit = commit.start(deployment);
        Servers ofCheckout = checkout.start(deployment)) {
      RedisBenchmark base = new RedisBenchmark(sandbox, ofCommit);
      RedisBenchmark changed = new RedisBenchmark(sandbox, ofCheckout);
      long warmUpMillis = options.firstWarmUpMillis(deployment) / lines.size();
      for (Line line : lines) {
        progress.accept(deployment.name() + ", warm-up: " + line.name());
        base.warmUp(line.work(options.keys()), warmUpMillis);
        changed.warmUp(line.work(options.keys()), warmUpMillis);
      }
      for (Line line : lines) {
        progress.accept(deployment.name() + ": " + line.name());
        line.prepare(base, options);
        line.prepare(changed, options);
        table.row(line.name(), measure(line.work(options.keys()), base, changed));
      }
    }
    return table;
  }

  private List<String> measure(Work work, RedisBenchmark base, RedisBenchmark changed)
      throws IOException {
    List<Run> before = new ArrayList<>();
    List<Run> after = new ArrayList<>();
    for (int round = 0; round < options.rounds(); round++) {
      // The order alternates, because a run shares the machine with the compactions of the last
      // one.
      if (round % 2 == 0) {
        before.add(base.run(work, options.millis()));
        after.add(changed.run(work, options.millis()));
      } else {
        after.add(changed.run(work, options.millis()));
        before.add(base.run(work, options.millis()));
      }
    }
    return figures(before, after);
  }

  /** One row of the table, from the rounds of the commit and those of the checkout. */
  static List<String> figures(List<Run> before, List<Run> after) {
    List<String> figures = new ArrayList<>();
    for (List<Run> runs : List.of(before, after)) {
      figures.add(Figure.whole(Samples.median(runs.stream().map(Run::perSecond).toList())));
      figures.add(Figure.tenths(Samples.median(runs.stream().map(Run::cpuMicros).toList())));
    }
    figures.add(Turns.ratio(before, after, Run::perSecond));
    figures.add(Turns.ratio(before, after, Run::cpuMicros));
    return figures;
  }
}
