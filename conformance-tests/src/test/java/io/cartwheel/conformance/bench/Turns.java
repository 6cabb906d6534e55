package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Loads that take turns in every round, so that a change in the machine's speed affects all. */
final class Turns {
  /** One row of the table. */
  interface Load {
    Run run(long millis) throws IOException;
  }

  private record Row(Servers servers, Load load, List<Run> runs, List<Double> compilerPercents) {}

  private final String title;
  private final BenchOptions options;
  private final Consumer<String> progress;
  private final Map<String, Row> rows = new LinkedHashMap<>();

  Turns(String title, BenchOptions options, Consumer<String> progress) {
    this.title = title;
    this.options = options;
    this.progress = progress;
  }

  /** Adds a row, and warms it up for at most this long. The first row is the unit of the ratios. */
  void add(String name, Servers servers, long warmUpMillis, Load load) throws IOException {
    progress.accept(title + ", warm-up: " + name);
    WarmUp.run(servers, warmUpMillis, () -> load.run(options.millis()));
    rows.put(name, new Row(servers, load, new ArrayList<>(), new ArrayList<>()));
  }

  boolean has(String name) {
    return rows.containsKey(name);
  }

  Table measure() throws IOException {
    List<Row> order = new ArrayList<>(rows.values());
    List<Run> unit = order.get(0).runs;
    for (int round = 1; round <= options.rounds(); round++) {
      progress.accept(title + ", round " + round);
      for (Row row : order) {
        CpuMeter cpu = new CpuMeter(row.servers);
        row.runs.add(row.load.run(options.millis()));
        row.compilerPercents.add(cpu.compilerPercent());
      }
      // A run shares the machine with the compactions of the one before it.
      Collections.reverse(order);
    }
    Table table =
        new Table(title, List.of("per second", "CPU us", "rate ratio", "CPU ratio", "JIT %"));
    rows.forEach((name, row) ->
        table.row(
            name,
            List.of(
                Figure.whole(Samples.median(row.runs.stream().map(Run::perSecond).toList())),
                Figure.tenths(Samples.median(row.runs.stream().map(Run::cpuMicros).toList())),
                ratio(unit, row.runs, Run::perSecond),
                ratio(unit, row.runs, Run::cpuMicros),
                Figure.whole(Samples.median(row.compilerPercents)))));
    return table;
  }

  /** A sentence on two rows that have been measured. */
  String compare(String name, String unit) {
    List<Run> runs = rows.get(name).runs;
    List<Run> units = rows.get(unit).runs;
    return "*%s* over *%s*: rate %s, CPU %s."
        .formatted(
            name, unit, ratio(units, runs, Run::perSecond), ratio(units, runs, Run::cpuMicros));
  }

  /** The median of the rounds' ratios, and their range. */
  static String ratio(List<Run> before, List<Run> after, ToDoubleFunction<Run> figure) {
    List<Double> ratios =
        IntStream.range(0, before.size())
            .mapToObj(i -> figure.applyAsDouble(after.get(i)) / figure.applyAsDouble(before.get(i)))
            .toList();
    return String.format(
        Locale.ROOT,
        "%.2f (%.2f-%.2f)",
        Samples.median(ratios),
        Collections.min(ratios),
        Collections.max(ratios));
  }
}
