package io.cartwheel.conformance.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.bench.load.OpenLoop.Event;
import io.cartwheel.conformance.bench.load.OpenLoop.Rate;
import io.cartwheel.conformance.bench.load.OpenLoop.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class OpenLoopTest {
  private static final Workload WORKLOAD = new Workload(100, 10);

  @Test
  void serverThatStops_isChargedWithAllThatWasDueMeanwhile() throws IOException {
    Rate rate = new Rate(1_000, 500);
    try (StubbornServer server = new StubbornServer(500, false)) {
      Result result =
          OpenLoop.run(List.of(server.port()), WORKLOAD, rate, OpenLoop.toAny(1), Event.NONE);
      Histogram all = result.latencies().all();
      assertEquals(Map.of(), result.errors());
      assertEquals(500, all.getTotalCount());
      // The first waits for 499 ms, each after it for a millisecond less.
      for (int percent = 10; percent < 100; percent += 10) {
        long leastMicros = 1_000L * (5 * percent - 5);
        assertTrue(all.getValueAtPercentile(percent) >= leastMicros, percent + " %");
      }
    }
  }

  @Test
  void whatALostConnectionOwes_isAnsweredElsewhere() throws IOException {
    try (StubbornServer dying = new StubbornServer(100, true);
        StubbornServer other = new StubbornServer(0, false)) {
      Result result =
          OpenLoop.run(
              List.of(dying.port(), other.port()),
              WORKLOAD,
              new Rate(2_000, 250),
              OpenLoop.toAny(2),
              Event.NONE);
      assertEquals(Map.of(), result.errors());
      assertEquals(500, result.latencies().all().getTotalCount());
      assertTrue(result.latencies().reads().getTotalCount() > 100);
      assertTrue(result.latencies().writes().getTotalCount() > 100);
    }
  }

  @Test
  void noServerLeft_isAFailure() throws IOException {
    try (StubbornServer dying = new StubbornServer(10, true)) {
      assertThrows(
          IOException.class,
          () ->
              OpenLoop.run(
                  List.of(dying.port()),
                  WORKLOAD,
                  new Rate(1_000, 10_000),
                  OpenLoop.toAny(1),
                  Event.NONE));
    }
  }

  @Test
  void event_happensOnceWhenItIsDue() throws IOException {
    try (StubbornServer server = new StubbornServer(0, false)) {
      List<Long> nanos = new ArrayList<>();
      long begunNanos = System.nanoTime();
      Event event = new Event(100, () -> nanos.add(System.nanoTime() - begunNanos));
      OpenLoop.run(
          List.of(server.port()), WORKLOAD, new Rate(1_000, 200), OpenLoop.toAny(1), event);
      assertEquals(1, nanos.size());
      assertTrue(nanos.get(0) >= 100_000_000, nanos.toString());
    }
  }
}
