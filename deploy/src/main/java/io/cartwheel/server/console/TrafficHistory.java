package io.cartwheel.server.console;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cluster's traffic in the last minutes, as far as somebody has watched. Not thread-safe. */
final class TrafficHistory {
  private static final long KEPT_MILLIS = 5 * 60_000;

  /** Over a longer interval, a rate would not be a live figure. */
  private static final long MAX_INTERVAL_MILLIS = 10_000;

  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private Map<String, Traffic> previous = Map.of();
  private long previousMillis;

  /** The percentiles are null if no command was answered. */
  record Sample(
      long timeMillis,
      double requestsPerSecond,
      double errorsPerSecond,
      @Nullable Long p50Micros,
      @Nullable Long p99Micros,
      @Nullable Long p999Micros) {}

  /**
   * Adds the interval since the last call. Only nodes that answered both times count.
   *
   * @param totals of each node since its start
   */
  void add(long nowMillis, Map<String, Traffic> totals) {
    long millis = nowMillis - previousMillis;
    if (millis > 0 && millis <= MAX_INTERVAL_MILLIS) {
      Traffic sum = Traffic.NONE;
      for (Map.Entry<String, Traffic> node : totals.entrySet()) {
        sum =
            sum.plus(node.getValue().since(previous.getOrDefault(node.getKey(), node.getValue())));
      }
      samples.add(
          new Sample(
              nowMillis,
              sum.requests() * 1e3 / millis,
              sum.errors() * 1e3 / millis,
              sum.quantileMicros(0.5),
              sum.quantileMicros(0.99),
              sum.quantileMicros(0.999)));
    }
    // Samples of the future remain if the clock is set back.
    samples.removeIf(s -> s.timeMillis < nowMillis - KEPT_MILLIS || s.timeMillis > nowMillis);
    previous = totals;
    previousMillis = nowMillis;
  }

  List<Sample> samples() {
    return List.copyOf(samples);
  }
}
