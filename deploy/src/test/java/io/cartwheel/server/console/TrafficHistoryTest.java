package io.cartwheel.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.server.console.TrafficHistory.Sample;
import io.cartwheel.server.monitoring.Distribution;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
  private final TrafficHistory history = new TrafficHistory();

  /** So many commands that each took so long. */
  private static Traffic commands(long count, long micros) {
    Traffic timed =
        Traffic.timed(bounds -> {
          long[] counts = new long[bounds.length + 1];
          int bucket = 0;
          while (bounds[bucket] < micros) {
            bucket++;
          }
          counts[bucket] = count;
          return new Distribution.Buckets(counts, 0);
        });
    return new Traffic(count, 0, timed.latencies());
  }

  private List<Double> rates() {
    return history.samples().stream().map(Sample::requestsPerSecond).toList();
  }

  @Test
  void percentiles_areOfAllNodesCommandsInTheInterval() {
    Traffic earlier = commands(5_000, 1_000_000);
    history.add(100_000, Map.of("a", earlier, "b", Traffic.NONE));
    history.add(
        102_000,
        Map.of(
            "a",
            earlier.plus(commands(980, 100)),
            "b",
            commands(18, 4_000).plus(commands(2, 60_000))));

    Sample sample = history.samples().get(0);
    assertEquals(500, sample.requestsPerSecond());
    assertEquals(100.0, sample.p50Micros().doubleValue(), 10);
    assertEquals(4_000.0, sample.p99Micros().doubleValue(), 400);
    assertEquals(60_000.0, sample.p999Micros().doubleValue(), 6_000);
  }

  @Test
  void nodesThatLeaveReturnOrRestart_causeNoSpikes() {
    history.add(100_000, Map.of("a", commands(1_000, 50), "b", commands(9_000, 50)));
    history.add(101_000, Map.of("a", commands(1_010, 50)));
    history.add(102_000, Map.of("a", commands(1_020, 50), "b", commands(9_500, 50)));
    history.add(103_000, Map.of("a", commands(7, 50), "b", commands(9_500, 50)));

    assertEquals(List.of(10.0, 10.0, 7.0), rates());
  }

  @Test
  void unwatchedTime_givesNoSample_andOldSamplesGo() {
    history.add(100_000, Map.of("a", Traffic.NONE));
    history.add(101_000, Map.of("a", Traffic.NONE));
    history.add(200_000, Map.of("a", commands(50, 50)));
    assertEquals(List.of(0.0), rates());
    assertNull(history.samples().get(0).p50Micros());

    history.add(500_000, Map.of("a", commands(50, 50)));
    assertEquals(List.of(), rates());
  }
}
