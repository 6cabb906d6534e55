package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Latencies;
import io.cartwheel.conformance.bench.load.OpenLoop;
import io.cartwheel.conformance.bench.load.OpenLoop.Event;
import io.cartwheel.conformance.bench.load.OpenLoop.Rate;
import io.cartwheel.conformance.bench.load.OpenLoop.Result;
import io.cartwheel.conformance.bench.load.OpenLoop.Route;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Runs open loops one after the other, and puts into a table how long their clients waited. */
final class FixedRates {
  private static final List<Double> PERCENTILES = List.of(50.0, 99.0, 99.9, 100.0);

  private final BenchOptions options;
  private final Consumer<String> progress;
  private final Workload workload;
  private final Table table =
      new Table("milliseconds", List.of("per second", "average", "p50", "p99", "p99.9", "longest"));
  private final List<String> failures = new ArrayList<>();

  /** The run in which this client was least punctual, and the 99th percentile of its delays. */
  private String latestRun = "";

  private long latestMicros = -1;

  FixedRates(BenchOptions options, Consumer<String> progress) {
    this.options = options;
    this.progress = progress;
    this.workload = options.workload();
  }

  /**
   * Fills servers, and warms up both them and this client.
   *
   * @return the rates at which they are to be measured, in ascending order
   */
  List<Long> warmUp(List<Integer> ports) throws IOException {
    progress.accept("warm-up");
    if (options.thorough()) {
      // Saturated servers leave their compilers little time: so first a rate that leaves them more.
      long cold = options.rates(Capacity.warmUp(ports, workload, options.warmUpMillis())).get(0);
      Rate slow = new Rate(cold, options.warmUpMillis() + options.openLoopMillis());
      OpenLoop.run(ports, workload, slow, OpenLoop.toAny(ports.size()), Event.NONE);
    }
    List<Long> rates = options.rates(Capacity.warmUp(ports, workload, options.warmUpMillis()));
    Rate first = new Rate(rates.get(0), options.millis());
    OpenLoop.run(ports, workload, first, OpenLoop.toAny(ports.size()), Event.NONE);
    return rates;
  }

  /** Commands to all servers by turns. */
  Latencies run(String name, List<Integer> ports, long perSecond, Event event) throws IOException {
    return run(name, ports, perSecond, OpenLoop.toAny(ports.size()), event);
  }

  Latencies run(String name, List<Integer> ports, long perSecond, Route route, Event event)
      throws IOException {
    String what = name + ", " + Figure.whole((double) perSecond) + "/s";
    progress.accept(what);
    Rate rate = new Rate(perSecond, options.openLoopMillis());
    return note(what, OpenLoop.run(ports, workload, rate, route, event));
  }

  /** Keeps the errors of a loop, and how punctual this client was. */
  Latencies note(String what, Result result) {
    result.errors().forEach((text, count) -> failures.add(what + ": " + count + " x " + text));
    long lateMicros = result.lateMicros().getValueAtPercentile(99);
    if (lateMicros > latestMicros) {
      latestMicros = lateMicros;
      latestRun = what;
    }
    return result.latencies();
  }

  /**
   * @param perSecond commands that were sent, of all kinds
   * @param micros latencies of those that the row is about
   */
  void row(String name, long perSecond, Histogram micros) {
    boolean isEmpty = micros.getTotalCount() == 0;
    List<String> figures = new ArrayList<>(List.of(Figure.whole((double) perSecond)));
    figures.add(Figure.millis(isEmpty ? Double.NaN : micros.getMean()));
    for (double percentile : PERCENTILES) {
      figures.add(Figure.millis(isEmpty ? Double.NaN : micros.getValueAtPercentile(percentile)));
    }
    table.row(name, figures);
  }

  /** Adds the table to a report. */
  void write(Report report) throws IOException {
    report.table(table);
    report.text(
        "The client itself was least punctual at "
            + latestRun
            + ": it sent 99 % of the commands within "
            + Figure.millis((double) latestMicros)
            + " ms of when they were due.");
  }

  /** Errors that clients were answered. */
  List<String> failures() {
    return failures;
  }
}
