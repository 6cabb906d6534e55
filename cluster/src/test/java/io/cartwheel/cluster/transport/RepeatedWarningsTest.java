package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.kit.MillisClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatedWarningsTest {
  @Test
  void sameWarning_isLoggedOnceInAnIntervalAndThenCounted() {
    List<String> log = new ArrayList<>();
    long[] nanos = new long[1];
    Clock clock =
        new MillisClock() {
          @Override
          public long wallMillis() {
            throw new AssertionError("the wall clock jumps");
          }

          @Override
          public long monotonicNanos() {
            return nanos[0];
          }
        };
    RepeatedWarnings warnings = new RepeatedWarnings(clock, 10, log::add);
    warnings.warn("x");
    warnings.warn("y");
    warnings.warn("x");
    warnings.warn("x");
    assertEquals(List.of("x", "y"), log);
    nanos[0] = 10_000_000;
    warnings.warn("x");
    warnings.warn("x");
    assertEquals(List.of("x", "y", "x (2 more like this)"), log);
    nanos[0] = 20_000_000;
    warnings.warn("y");
    assertEquals("y", log.get(3));
    for (int i = 0; i < 1_000; i++) {
      warnings.warn("other " + i);
    }
    assertEquals(1_004, log.size());
  }
}
