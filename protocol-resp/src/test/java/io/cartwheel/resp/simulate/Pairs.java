package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Counts the runs in which two features have both happened. */
final class Pairs {
  /** A pair occurs in about a fifth of the runs, so chance leaves none out of so many. */
  static final int SEEDS_FOR_ALL = 100;

  private final List<Set<Feature>> runs = new ArrayList<>();

  void add(Set<Feature> happened) {
    runs.add(happened);
  }

  private long count(Feature one, Feature other) {
    return runs.stream().filter(run -> run.contains(one) && run.contains(other)).count();
  }

  List<String> missing() {
    List<String> missing = new ArrayList<>();
    for (Feature one : Feature.values()) {
      for (Feature other : Feature.values()) {
        if (one.compareTo(other) < 0 && count(one, other) == 0) {
          missing.add(one + " with " + other);
        }
      }
    }
    return missing;
  }

  /** A triangular table, whose diagonal counts each feature by itself, and then the refusals. */
  @Override
  public String toString() {
    StringBuilder table = new StringBuilder("pairs in " + runs.size() + " runs:\n");
    table.append(" ".repeat(16));
    for (Feature column : Feature.values()) {
      table.append(String.format(Locale.ROOT, " %5.5s", column));
    }
    for (Feature row : Feature.values()) {
      table.append(String.format(Locale.ROOT, "\n%-16s", row));
      for (Feature column : Feature.values()) {
        if (column.compareTo(row) <= 0) {
          table.append(String.format(Locale.ROOT, " %5d", count(row, column)));
        }
      }
    }
    for (Refusal refusal : Refusal.values()) {
      table.append("\nrefused: " + refusal + ", " + refusal.page + ": " + refusal.sentence);
    }
    return table.toString();
  }
}
