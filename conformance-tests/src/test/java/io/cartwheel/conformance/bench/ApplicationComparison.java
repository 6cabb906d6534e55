package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.load.Application;
import io.cartwheel.conformance.bench.load.Callers;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Each {@link Application} on the checkout and on another commit, which take turns. */
final class ApplicationComparison implements Experiment {
  private final BenchOptions options;
  private final Launcher checkout;
  private final Launcher commit;
  private final Consumer<String> progress;
  private final List<String> failures = new ArrayList<>();

  ApplicationComparison(
      BenchOptions options, Launcher checkout, Launcher commit, Consumer<String> progress) {
    this.options = options;
    this.checkout = checkout;
    this.commit = commit;
    this.progress = progress;
  }

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Applications");
    report.text(
        "An operation is one command. Each ratio is the checkout's figure over the commit's: the median of "
            + options.rounds()
            + " rounds, and their range.");
    for (int nodes : options.nodes()) {
      Deployment deployment = new Deployment(nodes, "everysec");
      try (Servers before = commit.start(deployment);
          Servers after = checkout.start(deployment)) {
        for (Application application : options.applications()) {
          report.text("### " + application.label() + ", " + deployment.name());
          report.text("Commands: " + application.commands + ".");
          compare(application, deployment, List.of(before, after), report);
        }
      }
    }
    return failures;
  }

  /**
   * @param builds the commit's servers, and the checkout's
   */
  private void compare(
      Application application, Deployment deployment, List<Servers> builds, Report report)
      throws IOException {
    progress.accept(application.label() + ", loading");
    for (Servers servers : builds) {
      noteErrors(application, application.store(options.keys(), servers.ports()));
    }
    long warmUpMillis = options.firstWarmUpMillis(deployment);
    for (Callers callers : options.callers()) {
      Turns turns = new Turns(application.label() + ", " + callers.name(), options, progress);
      turns.add("commit", builds.get(0), warmUpMillis, load(application, callers, builds.get(0)));
      turns.add("checkout", builds.get(1), warmUpMillis, load(application, callers, builds.get(1)));
      report.table(turns.measure());
    }
  }

  private Turns.Load load(Application application, Callers callers, Servers servers) {
    ClosedLoop.Load mix =
        application.mix(options.keys(), new SplittableRandom(callers.connections()));
    return millis -> {
      CpuMeter cpu = new CpuMeter(servers);
      ClosedLoop.Result result = callers.run(servers.ports(), mix, millis);
      noteErrors(application, result);
      double cpuMicros = (double) cpu.microsWithoutCompilers() / result.replies();
      return new Run(result.perSecond(), cpuMicros, result.replies());
    };
  }

  private void noteErrors(Application application, ClosedLoop.Result result) {
    result
        .errors()
        .forEach((text, count) -> failures.add(application.label() + ": " + count + " x " + text));
  }
}
