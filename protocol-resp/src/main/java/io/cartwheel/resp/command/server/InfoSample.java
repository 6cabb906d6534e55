package io.cartwheel.resp.command.server;

import com.codahale.metrics.MetricRegistry;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The figures of INFO that are costly to read: the node's metrics with their percentiles, and what
 * the system says about the process. Each is read when it is first needed. Safe for use by all
 * threads; two of them at worst read a figure twice.
 */
@NullMarked
final class InfoSample {
  /** Redis samples its resident memory as often. */
  private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  record Memory(
      long residentBytes,
      long systemBytes,
      long limitBytes,
      long peakHeapBytes,
      long survivingHeapBytes) {}

  record Cpu(String systemSeconds, String userSeconds) {}

  private final MetricRegistry metrics;
  private final long begunNanos;

  private volatile @Nullable Memory memory;
  private volatile @Nullable Cpu cpu;
  private volatile @Nullable Map<String, Object> metricFields;

  InfoSample(MetricRegistry metrics, long nowNanos) {
    this.metrics = metrics;
    this.begunNanos = nowNanos;
  }

  boolean isRecent(long nowNanos) {
    return nowNanos - begunNanos < MAX_AGE_NANOS;
  }

  Memory memory() {
    if (memory == null) {
      memory =
          new Memory(
              ProcessFigures.residentBytes(),
              ProcessFigures.systemMemoryBytes(),
              ProcessFigures.memoryLimitBytes(),
              HeapFigures.peak(),
              HeapFigures.afterCollection());
    }
    return memory;
  }

  Cpu cpu() {
    if (cpu == null) {
      cpu = new Cpu(ProcessFigures.systemSeconds(), ProcessFigures.userSeconds());
    }
    return cpu;
  }

  Map<String, Object> metricFields() {
    if (metricFields == null) {
      metricFields = Statistics.ofNode(metrics);
    }
    return metricFields;
  }
}
