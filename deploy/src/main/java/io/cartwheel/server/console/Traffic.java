package io.cartwheel.server.console;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.server.monitoring.Distribution;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What clients have asked, since a node's start or in an interval. Percentiles of several nodes
 * cannot be averaged, but their histograms add up.
 *
 * @param latencies how many commands fell into each bucket
 */
record Traffic(long requests, long errors, long[] latencies) {
  /** From 8 µs to about half a minute. Each bound is 9 % above the last. */
  private static final long[] BOUNDS_MICROS =
      IntStream.rangeClosed(3 * 8, 25 * 8)
          .mapToLong(i -> Math.round(Math.pow(2, i / 8.0)))
          .toArray();

  static final Traffic NONE = new Traffic(0, 0, new long[BOUNDS_MICROS.length + 1]);

  static Traffic of(FrontMetrics metrics, CommandTable commands) {
    long errors = metrics.errors().values().stream().mapToLong(Long::longValue).sum();
    Traffic all = new Traffic(metrics.calls(), errors, NONE.latencies);
    for (FrontMetrics.OfCommand command : metrics.commands()) {
      if (!waitsByDesign(commands.find(command.name()))) {
        all = all.plus(timed((Distribution) command.latency()));
      }
    }
    return all;
  }

  static Traffic timed(Distribution micros) {
    return new Traffic(0, 0, micros.buckets(BOUNDS_MICROS).counts());
  }

  /** The time of a command such as BLPOP says nothing about the cluster. */
  private static boolean waitsByDesign(@Nullable CommandSpec command) {
    return command != null && command.has("blocking");
  }

  Traffic plus(Traffic other) {
    long[] sums = latencies.clone();
    Arrays.setAll(sums, i -> latencies[i] + other.latencies[i]);
    return new Traffic(requests + other.requests, errors + other.errors, sums);
  }

  /** Counts that have fallen were reset by a restart or CONFIG RESETSTAT, and count from zero. */
  Traffic since(Traffic earlier) {
    long[] added = latencies.clone();
    Arrays.setAll(added, i -> latencies[i] - earlier.latencies[i]);
    boolean wasReset =
        requests < earlier.requests
            || errors < earlier.errors
            || Arrays.stream(added).anyMatch(count -> count < 0);
    return wasReset
        ? this
        : new Traffic(requests - earlier.requests, errors - earlier.errors, added);
  }

  /** The upper bound of the bucket in which a quantile lies; null without commands. */
  @Nullable Long quantileMicros(double quantile) {
    long rank = (long) Math.ceil(quantile * (double) Arrays.stream(latencies).sum());
    if (rank == 0) {
      return null;
    }
    int bucket = 0;
    for (long seen = latencies[0]; seen < rank; seen += latencies[bucket]) {
      bucket++;
    }
    return BOUNDS_MICROS[Math.min(bucket, BOUNDS_MICROS.length - 1)];
  }
}
