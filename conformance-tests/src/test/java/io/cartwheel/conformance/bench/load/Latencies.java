package io.cartwheel.conformance.bench.load;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.PackedHistogram;

/** How long reads and writes took, in microseconds, by when each was due. For one thread. */
public final class Latencies {
  /** What was due within this long is counted together. */
  public static final int SLICE_MILLIS = 250;

  public static final double SLICE_SECONDS = SLICE_MILLIS / 1_000.0;

  private static final int DIGITS = 3;
  private static final double MICROS_PER_MILLI = 1_000;

  /** By slice since the start. */
  private final List<Histogram> reads = new ArrayList<>();

  private final List<Histogram> writes = new ArrayList<>();

  /**
   * @param dueMillis since the start
   */
  void record(long dueMillis, boolean isRead, long micros) {
    int slice = (int) (dueMillis / SLICE_MILLIS);
    while (reads.size() <= slice) {
      // Packed, or the slices of ten minutes would fill this client's heap.
      reads.add(new PackedHistogram(DIGITS));
      writes.add(new PackedHistogram(DIGITS));
    }
    (isRead ? reads : writes).get(slice).recordValue(micros);
  }

  /** A duration, rounded down to one of whole slices. */
  public static long wholeSlices(long millis) {
    return millis / SLICE_MILLIS * SLICE_MILLIS;
  }

  /** Those that were due from one moment up to another; both are rounded down to whole slices. */
  public Latencies between(long fromMillis, long toMillis) {
    Latencies part = new Latencies();
    int end = (int) Math.min(reads.size(), toMillis / SLICE_MILLIS);
    for (int slice = (int) (fromMillis / SLICE_MILLIS); slice < end; slice++) {
      part.reads.add(reads.get(slice));
      part.writes.add(writes.get(slice));
    }
    return part;
  }

  /** Those that were due in these slices, by their numbers from 0. */
  public Latencies within(BitSet slices) {
    Latencies part = new Latencies();
    for (int slice : slices.get(0, reads.size()).stream().toArray()) {
      part.reads.add(reads.get(slice));
      part.writes.add(writes.get(slice));
    }
    return part;
  }

  public Histogram reads() {
    return sum(reads);
  }

  public Histogram writes() {
    return sum(writes);
  }

  public Histogram all() {
    Histogram all = reads();
    all.add(writes());
    return all;
  }

  /**
   * A percentile of each slice.
   *
   * @param kind which commands count
   * @return in milliseconds; not a number where nothing was due
   */
  public List<Double> overTime(Function<Latencies, Histogram> kind, double percentile) {
    List<Double> values = new ArrayList<>();
    for (long from = 0; from < (long) reads.size() * SLICE_MILLIS; from += SLICE_MILLIS) {
      Histogram slice = kind.apply(between(from, from + SLICE_MILLIS));
      values.add(
          slice.getTotalCount() == 0
              ? Double.NaN
              : slice.getValueAtPercentile(percentile) / MICROS_PER_MILLI);
    }
    return values;
  }

  private static Histogram sum(List<Histogram> slices) {
    Histogram sum = new Histogram(DIGITS);
    slices.forEach(sum::add);
    return sum;
  }
}
