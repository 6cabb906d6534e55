package io.cartwheel.resp.metrics;

import io.cartwheel.cluster.transport.loop.LoopCounts;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How often a command took how long, by powers of two, as LATENCY HISTOGRAM shows it. Safe for use
 * by all threads.
 */
public final class LatencyDistribution {
  /** The last bucket begins at about 20 minutes, and has no end. */
  private static final int BUCKETS = 31;

  /** The longest times in the buckets: those at which Redis's end, which measures in 1024 ns. */
  private static final long[] ENDS_MICROS = new long[BUCKETS];

  static {
    for (int i = 0; i < BUCKETS; i++) {
      long nanos = 1024L << i;
      // Redis's histogram keeps two digits: each of its values stands for a 128th more.
      ENDS_MICROS[i] = (nanos + nanos / 128 - 1) / 1000;
    }
  }

  private final LoopCounts counts = new LoopCounts(BUCKETS);

  void add(long micros, long calls) {
    int bucket = micros <= 1 ? 0 : Long.SIZE - Long.numberOfLeadingZeros(micros - 1);
    // The ends lie up to a tenth above the powers of two.
    while (bucket > 0 && micros <= ENDS_MICROS[Math.min(bucket, BUCKETS) - 1]) {
      bucket--;
    }
    counts.add(Math.min(bucket, BUCKETS - 1), calls);
  }

  /**
   * How many took no longer than each of these times, in microseconds; without times that add
   * nothing.
   */
  public Map<Long, Long> cumulative() {
    Map<Long, Long> cumulative = new LinkedHashMap<>();
    long sum = 0;
    for (int i = 0; i < BUCKETS; i++) {
      long count = counts.get(i);
      if (count > 0) {
        sum += count;
        cumulative.put(ENDS_MICROS[i], sum);
      }
    }
    return cumulative;
  }
}
