package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Plot;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Tables and plots of {@link Throughput}. */
final class ThroughputReport {
  private final Map<Deployment, Findings> findings;

  /**
   * @param findings in the order in which they are shown
   */
  ThroughputReport(Map<Deployment, Findings> findings) {
    this.findings = findings;
  }

  /**
   * Writes what belongs to values of one size.
   *
   * @param part names the plot
   * @param works all of that size
   */
  void write(Report report, String part, int valueBytes, List<Work> works) throws IOException {
    String values = ", values of " + valueBytes + " bytes";
    report.text("### Operations per second" + values);
    report.table(table(works, Samples::perSecond, Figure::whole));
    report.text("### Ratio to redis-server without persistence" + values);
    report.table(table(works, Samples::ratio, Figure::ratio));
    Map<String, List<Double>> bars = new LinkedHashMap<>();
    findings.forEach(
        (deployment, found) -> bars.put(deployment.name(), values(found, works, Samples::ratio)));
    report.plot(
        part + "-" + valueBytes,
        "The ratios as bars",
        Plot.bars("Operations per second, redis-server = 1" + values, names(works), bars));
    Table alike = ratiosOfAlike(works);
    if (alike.hasFigures()) {
      report.text("### Ratio to redis-server with a log that is synced as often" + values);
      report.table(alike);
    }
    report.text("### CPU time of all servers per operation, in microseconds" + values);
    report.table(table(works, Samples::cpuMicros, Figure::tenths));
  }

  Table memory() {
    Table memory =
        new Table("resident memory, MB", List.of("processes", "after the start", "after the load"));
    findings.forEach((deployment, found) ->
        memory.row(
            deployment.name(),
            List.of(
                Integer.toString(found.processes()),
                Figure.megabytes(found.restBytes()),
                Figure.megabytes(found.loadedBytes()))));
    return memory;
  }

  private Table table(
      List<Work> works, ToDoubleFunction<Samples> value, Function<Double, String> shown) {
    Table table = new Table("", names(works));
    findings.forEach((deployment, found) ->
        table.row(deployment.name(), values(found, works, value).stream().map(shown).toList()));
    return table;
  }

  /** Each cluster beside the redis-server that promises the same of what is acknowledged. */
  Table ratiosOfAlike(List<Work> works) {
    Table table = new Table("", names(works));
    findings.forEach((deployment, found) -> {
      List<Double> ratios = values(found, works, Samples::ratioToAlike);
      if (ratios.stream().anyMatch(Double::isFinite)) {
        table.row(deployment.name(), ratios.stream().map(Figure::ratio).toList());
      }
    });
    return table;
  }

  private static List<String> names(List<Work> works) {
    return works.stream().map(Work::name).toList();
  }

  private static List<Double> values(
      Findings found, List<Work> works, ToDoubleFunction<Samples> value) {
    return works.stream().map(work -> value.applyAsDouble(found.of(work))).toList();
  }
}
