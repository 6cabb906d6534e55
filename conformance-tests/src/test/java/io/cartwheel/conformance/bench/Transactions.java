package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A MULTI of two writes on a queue that all clients share, in two slots and within one. */
final class Transactions implements Experiment {
  private static final int CONNECTIONS = 50;

  /** MULTI, two writes and EXEC travel as one pipeline. */
  private static final int COMMANDS = 4;

  /** What a transaction writes besides the queue. */
  private enum Shape {
    COUNTER("RPUSH and INCR, both keys shared"),
    JOB("RPUSH, and SET of a new key");

    private final String label;

    Shape(String label) {
      this.label = label;
    }
  }

  private record Run(double perSecond, double cpuMicros) {}

  private final BenchOptions options;
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final List<String> failures = new ArrayList<>();
  private long jobs;

  Transactions(BenchOptions options, Launcher launcher, Consumer<String> progress) {
    this.options = options;
    this.launcher = launcher;
    this.progress = progress;
  }

  @Override
  public List<String> run(Report report) throws IOException {
    Deployment deployment = new Deployment(options.mostNodes(), "everysec");
    Table table =
        new Table(
            deployment.name(),
            List.of("one slot, per second", "CPU us", "two slots, per second", "CPU us", "ratio"));
    try (Servers cluster = launcher.start(deployment)) {
      for (Shape shape : Shape.values()) {
        table.row(shape.label, compare(cluster, shape));
      }
    }
    report.section("Transactions");
    report.text(
        CONNECTIONS
            + " connections, spread over the nodes, each send one `MULTI` at a time. All push to"
            + " the same list. A hash tag puts both keys in one slot.");
    report.table(table);
    return failures;
  }

  private List<String> compare(Servers cluster, Shape shape) throws IOException {
    progress.accept(shape.label + ", warm-up");
    measure(cluster, shape, "{queue}", options.warmUpMillis());
    measure(cluster, shape, "queue", options.warmUpMillis());
    Samples oneSlot = new Samples();
    Samples twoSlots = new Samples();
    for (int round = 1; round <= options.rounds(); round++) {
      progress.accept(shape.label + ", round " + round);
      Run tagged = measure(cluster, shape, "{queue}", options.millis());
      Run untagged = measure(cluster, shape, "queue", options.millis());
      oneSlot.add(tagged.perSecond, tagged.cpuMicros, tagged.perSecond);
      twoSlots.add(untagged.perSecond, untagged.cpuMicros, tagged.perSecond);
    }
    return List.of(
        Figure.whole(oneSlot.perSecond()),
        Figure.tenths(oneSlot.cpuMicros()),
        Figure.whole(twoSlots.perSecond()),
        Figure.tenths(twoSlots.cpuMicros()),
        Figure.ratio(twoSlots.ratio()));
  }

  private Run measure(Servers cluster, Shape shape, String queue, long millis) throws IOException {
    String value = "x".repeat(options.valueBytes().get(0));
    long cpuBefore = cluster.cpuMicros();
    ClosedLoop.Result result =
        ClosedLoop.run(
            new ClosedLoop.Shape(cluster.ports(), CONNECTIONS, COMMANDS),
            (connection, number, out) -> {
              switch ((int) (number % COMMANDS)) {
                case 0 -> out.command("MULTI");
                case 1 -> out.command("RPUSH", queue, value);
                case 2 -> out.command(secondWrite(shape, queue, value));
                default -> out.command("EXEC");
              }
            },
            ClosedLoop.Until.millis(millis));
    result.errors().forEach((error, count) -> failures.add(count + " times " + error));
    double transactions = (double) result.replies() / COMMANDS;
    return new Run(result.perSecond() / COMMANDS, (cluster.cpuMicros() - cpuBefore) / transactions);
  }

  private String[] secondWrite(Shape shape, String queue, String value) {
    return shape == Shape.COUNTER
        ? new String[] {"INCR", queue + ":count"}
        : new String[] {"SET", queue + ":job:" + jobs++, value};
  }
}
