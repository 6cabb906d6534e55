package io.cartwheel.conformance.kit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

/** A node rescues a stuck connection, so the defect would pass any test that does not look. */
public final class StuckConnections {
  private StuckConnections() {}

  public static void assertNoneIn(String log) {
    assertEquals(List.of(), log.lines().filter(line -> line.contains(" is stuck, ")).toList());
  }
}
