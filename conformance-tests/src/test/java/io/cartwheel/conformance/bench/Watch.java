package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Latencies;
import io.cartwheel.conformance.bench.load.OpenLoop.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * Finds out when the servers did some work of their own during an open loop, by reading a counter
 * at the end of each slice of its {@link Latencies}. What clients felt then would be watered down
 * by the rest of the time.
 */
final class Watch {
  /** What grows while the work goes on. */
  interface Counter {
    long read() throws IOException;
  }

  private final Counter counter;
  private final long leastGrowth;
  private final BitSet busySlices = new BitSet();
  private long growth;

  /**
   * @param leastGrowth within a slice, for that to count as busy
   */
  Watch(Counter counter, long leastGrowth) {
    this.counter = counter;
    this.leastGrowth = leastGrowth;
  }

  /**
   * What a loop of this length is to be given.
   *
   * @param first is done at its start
   */
  Event during(long millis, Runnable first) {
    return new Event(0, () -> watch(millis, first));
  }

  private void watch(long millis, Runnable first) {
    long begunNanos = System.nanoTime();
    first.run();
    try {
      long before = counter.read();
      for (int slice = 0; slice < millis / Latencies.SLICE_MILLIS; slice++) {
        Pause.until(
            begunNanos + TimeUnit.MILLISECONDS.toNanos((slice + 1L) * Latencies.SLICE_MILLIS));
        long now = counter.read();
        busySlices.set(slice, now - before >= leastGrowth);
        growth += now - before;
        before = now;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Those that were due while the work went on; once the loop has ended. */
  Latencies whileBusy(Latencies all) {
    return all.within(busySlices);
  }

  double busySeconds() {
    return busySlices.cardinality() * Latencies.SLICE_SECONDS;
  }

  /** Of the counter, during the whole loop. */
  long growth() {
    return growth;
  }
}
