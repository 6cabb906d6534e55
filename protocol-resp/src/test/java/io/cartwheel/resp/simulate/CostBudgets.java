package io.cartwheel.resp.simulate;

import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The checked-in table of what each operation may cost. */
final class CostBudgets {
  /** A new budget lies this far above its count, for changes that only reorder events. */
  private static final double MARGIN = 1.08;

  /** A budget further above its count would hide the next regression. */
  private static final double MAX_MARGIN = 1.25;

  /** Absolute, for counts near zero: background work can fall into a measurement. */
  private static final double NOISE = 0.02;

  private final Path file;
  private final List<String> comments = new ArrayList<>();
  private final Map<String, Map<Cost, Double>> rows = new LinkedHashMap<>();

  CostBudgets(Path file) throws IOException {
    this.file = file;
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith("#")) {
        comments.add(line);
        continue;
      }
      Iterator<String> words = List.of(line.split(" +", -1)).iterator();
      Map<Cost, Double> row = row(words.next());
      for (Cost cost : Cost.values()) {
        row.put(cost, Double.valueOf(words.next()));
      }
    }
  }

  private Map<Cost, Double> row(String name) {
    return rows.computeIfAbsent(name, absent -> new EnumMap<>(Cost.class));
  }

  boolean hasRowMatching(String regex) {
    return rows.keySet().stream().anyMatch(name -> name.matches(regex));
  }

  /** The counts that exceed their budgets, and the budgets that are due to be lowered. */
  List<String> violations(String name, Map<Cost, Double> counts) {
    List<String> found = new ArrayList<>();
    counts.forEach((cost, count) -> {
      Double budget = row(name).get(cost);
      String subject = name + " " + cost + ": " + text(count);
      if (budget == null || budget > count * MAX_MARGIN + 2 * NOISE) {
        found.add(subject + " needs a lower budget; run with -Dcartwheel.rewrite=true");
      } else if (count > budget) {
        found.add(subject + " exceeds the budget of " + text(budget));
      }
    });
    return found;
  }

  /** Lowers budgets to a little above the counts, and adds missing ones. It never raises one. */
  void lower(String name, Map<Cost, Double> counts) throws IOException {
    counts.forEach((cost, count) -> row(name).merge(cost, count * MARGIN + NOISE, Math::min));
    List<String> lines = new ArrayList<>(comments);
    rows.forEach((rowName, budgets) -> lines.add(line(rowName, budgets)));
    Files.write(file, lines);
  }

  static String line(String name, Map<Cost, Double> numbers) {
    StringBuilder line = new StringBuilder("%-32s".formatted(name));
    numbers.values().forEach(number -> line.append("%11s".formatted(text(number))));
    return line.toString();
  }

  private static String text(double number) {
    return BigDecimal.valueOf(number)
        .setScale(2, RoundingMode.UP)
        .round(new MathContext(3, RoundingMode.UP))
        .stripTrailingZeros()
        .toPlainString();
  }
}
