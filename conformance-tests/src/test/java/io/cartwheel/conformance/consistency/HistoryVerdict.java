package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.conformance.history.History;
import io.cartwheel.conformance.history.Judge;
import io.cartwheel.conformance.history.Operation;
import io.cartwheel.conformance.history.Operation.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Runs the history checker for a test, and reports what it finds. */
public final class HistoryVerdict {
  private static final int SHOWN = 10;

  private HistoryVerdict() {}

  /** Fails with the first violations, and writes all of them beside the history's file. */
  public static void expectKept(History history, Path file) throws IOException {
    printCounts(history);
    List<String> violations = Judge.violations(history);
    if (!violations.isEmpty()) {
      Path all = Path.of(file + ".violations");
      Files.write(all, violations);
      Map<String, String> firstOfKey = new TreeMap<>();
      violations.forEach(v -> firstOfKey.putIfAbsent(v.substring(0, v.indexOf(": ")), v));
      fail(
          violations.size()
              + " violations, all in "
              + all
              + "; the history is in "
              + file
              + "; the first of some keys:\n"
              + firstOfKey.values().stream().limit(SHOWN).collect(Collectors.joining("\n")));
    }
  }

  private static void printCounts(History history) {
    Map<String, Integer> counts = new TreeMap<>();
    for (Operation operation : history.operations()) {
      String outcome =
          operation.outcome() == Outcome.OK ? "" : " " + operation.outcome() + operation.result();
      counts.merge(operation.kind() + outcome, 1, Integer::sum);
    }
    System.out.println(history.operations().size() + " operations: " + counts);
    System.out.println("broken: " + history.faults());
  }
}
