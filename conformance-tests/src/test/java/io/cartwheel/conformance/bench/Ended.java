package io.cartwheel.conformance.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;

/** The exit code and the output of {@code deploy/bin/bench}, for tests that read its tables. */
@NullMarked
record Ended(int code, String output) {
  void assertHasRows(String... names) {
    assertEquals(0, code, output);
    for (String name : names) {
      assertTrue(output.contains("\n| " + name + " "), name + " is missing: " + output);
    }
  }

  /** The first number in a cell; the figures of a row count from 0. */
  double figure(String row, int column) {
    String line = output.lines().filter(it -> it.startsWith("| " + row)).findFirst().orElseThrow();
    String cell = line.split("\\|", -1)[column + 2].strip();
    return Double.parseDouble(cell.replaceAll(",| .*", ""));
  }
}
