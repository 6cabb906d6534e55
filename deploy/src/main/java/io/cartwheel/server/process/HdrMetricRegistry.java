package io.cartwheel.server.process;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import io.cartwheel.cluster.transport.loop.LoopCounts;
import io.cartwheel.cluster.transport.loop.PerLoop;
import io.cartwheel.server.monitoring.Distribution;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.HistogramIterationValue;

/**
 * A registry whose histograms keep every value since the start, to two digits, instead of a sample.
 * Each loop counts for itself, see {@link PerLoop}. Its gauges never throw.
 */
final class HdrMetricRegistry extends MetricRegistry {
  @Override
  @SuppressWarnings("unchecked") // Callers know a gauge only by its interface.
  public <T extends Metric> T register(String name, T metric) {
    return super.register(
        name, metric instanceof Gauge<?> gauge ? (T) new GuardedGauge(name, gauge) : metric);
  }

  @Override
  public Histogram histogram(String name) {
    return histogram(name, () -> new HdrHistogram(new HdrReservoir()));
  }

  @Override
  public Counter counter(String name) {
    return counter(name, LoopCounter::new);
  }

  private static final class LoopCounter extends Counter {
    private final LoopCounts count = new LoopCounts(1);

    @Override
    public void inc(long amount) {
      count.add(0, amount);
    }

    @Override
    public void dec(long amount) {
      count.add(0, -amount);
    }

    @Override
    public long getCount() {
      return count.get(0);
    }
  }

  /** What is recorded is counted once, there, and not here as well. */
  private static final class HdrHistogram extends Histogram implements Distribution {
    private final HdrReservoir all;

    HdrHistogram(HdrReservoir all) {
      super(all);
      this.all = all;
    }

    @Override
    public void update(long value) {
      all.update(value);
    }

    @Override
    public long getCount() {
      return all.count();
    }

    @Override
    public Buckets buckets(long[] upperBounds) {
      org.HdrHistogram.Histogram values = all.merged();
      long[] counts = new long[upperBounds.length + 1];
      double sum = 0;
      int bucket = 0;
      for (HistogramIterationValue step : values.recordedValues()) {
        // By the lowest value of its range, so that a value equal to a bound is never above it.
        long lowest = values.lowestEquivalentValue(step.getValueIteratedTo());
        while (bucket < upperBounds.length && lowest > upperBounds[bucket]) {
          bucket++;
        }
        counts[bucket] += step.getCountAtValueIteratedTo();
        sum +=
            (double) step.getCountAtValueIteratedTo()
                * (double) values.medianEquivalentValue(lowest);
      }
      return new Buckets(counts, sum);
    }
  }

  /** Recording takes no lock. */
  private static final class HdrReservoir implements Reservoir {
    private static final int DIGITS = 2;

    /** Values are microseconds or counts; what is larger than an hour counts as an hour. */
    private static final long MOST = TimeUnit.HOURS.toMicros(1);

    private final AtomicHistogram ofOthers = new AtomicHistogram(MOST, DIGITS);

    /** They never grow, so a reader at worst misses the latest values. */
    private final PerLoop<org.HdrHistogram.Histogram> ofLoops =
        new PerLoop<>(() -> new org.HdrHistogram.Histogram(MOST, DIGITS));

    long count() {
      return ofOthers.getTotalCount()
          + ofLoops.all().stream().mapToLong(org.HdrHistogram.Histogram::getTotalCount).sum();
    }

    @Override
    public int size() {
      return (int) Math.min(Integer.MAX_VALUE, count());
    }

    @Override
    public void update(long value) {
      org.HdrHistogram.Histogram own = ofLoops.own();
      (own == null ? ofOthers : own).recordValue(Math.min(MOST, Math.max(0, value)));
    }

    @Override
    public Snapshot getSnapshot() {
      return new HdrSnapshot(merged());
    }

    org.HdrHistogram.Histogram merged() {
      org.HdrHistogram.Histogram all = new org.HdrHistogram.Histogram(MOST, DIGITS);
      if (ofOthers.getTotalCount() > 0) {
        all.add(ofOthers);
      }
      ofLoops.all().forEach(all::add);
      return all;
    }
  }

  private static final class HdrSnapshot extends Snapshot {
    private final org.HdrHistogram.Histogram histogram;

    HdrSnapshot(org.HdrHistogram.Histogram histogram) {
      this.histogram = histogram;
    }

    @Override
    public double getValue(double quantile) {
      return histogram.getValueAtPercentile(quantile * 100);
    }

    /** The distinct values that were recorded; how often each was is in the quantiles. */
    @Override
    public long[] getValues() {
      LongStream.Builder values = LongStream.builder();
      for (HistogramIterationValue value : histogram.recordedValues()) {
        values.add(value.getValueIteratedTo());
      }
      return values.build().toArray();
    }

    @Override
    public int size() {
      return (int) Math.min(Integer.MAX_VALUE, histogram.getTotalCount());
    }

    @Override
    public long getMax() {
      return histogram.getTotalCount() == 0 ? 0 : histogram.getMaxValue();
    }

    @Override
    public double getMean() {
      return histogram.getTotalCount() == 0 ? 0 : histogram.getMean();
    }

    @Override
    public long getMin() {
      return histogram.getTotalCount() == 0 ? 0 : histogram.getMinValue();
    }

    @Override
    public double getStdDev() {
      return histogram.getTotalCount() == 0 ? 0 : histogram.getStdDeviation();
    }

    @Override
    public void dump(OutputStream output) {
      PrintWriter out = new PrintWriter(output, true, StandardCharsets.UTF_8);
      for (long value : getValues()) {
        out.println(value);
      }
    }
  }
}
