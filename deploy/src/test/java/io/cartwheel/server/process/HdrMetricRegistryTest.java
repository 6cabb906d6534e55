package io.cartwheel.server.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Snapshot;
import io.cartwheel.server.monitoring.Distribution;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HdrMetricRegistryTest {
  @Test
  void histogram_keepsEveryValueOverSeveralSnapshots() {
    HdrMetricRegistry registry = new HdrMetricRegistry();
    Histogram histogram = registry.histogram("latency");
    assertSame(histogram, registry.histogram("latency"));
    for (int i = 1; i <= 500; i++) {
      histogram.update(i);
    }
    assertEquals(500, histogram.getSnapshot().size());
    for (int i = 501; i <= 1000; i++) {
      histogram.update(i);
    }
    Snapshot snapshot = histogram.getSnapshot();
    assertEquals(1000, histogram.getCount());
    assertEquals(1000, snapshot.size());
    assertEquals(500, snapshot.getMedian(), 5);
    assertEquals(990, snapshot.get99thPercentile(), 10);
    assertEquals(1000, (double) snapshot.getMax(), 10);
    assertEquals(1, snapshot.getMin());
  }

  @Test
  void buckets_includeTheirBounds() {
    Histogram histogram = new HdrMetricRegistry().histogram("latency");
    LongStream.of(0, 10, 11, 10_000, 10_200).forEach(histogram::update);

    Distribution.Buckets buckets =
        ((Distribution) histogram).buckets(new long[] {10, 50, 100, 10_000});

    assertArrayEquals(new long[] {2, 1, 0, 1, 1}, buckets.counts());
    assertEquals(20_221, buckets.sum(), 200);
  }

  @Test
  void emptyHistogram_showsZeroes() {
    Snapshot snapshot = new HdrMetricRegistry().histogram("none").getSnapshot();
    assertEquals(0, snapshot.getMax());
    assertEquals(0, snapshot.getMin());
    assertEquals(0, snapshot.getMean());
    assertEquals(0, snapshot.get99thPercentile());
  }

  @Test
  void failingGauge_keepsItsLastValue() {
    HdrMetricRegistry registry = new HdrMetricRegistry();
    Iterator<String> readings = List.of("0,5", "7", "7,5", "8").iterator();
    Gauge<Long> gauge =
        registry.register("size", (Gauge<Long>) () -> Long.valueOf(readings.next()));

    assertSame(gauge, registry.getGauges().get("size"));
    assertEquals(List.of(0L, 7L, 7L, 8L), Stream.generate(gauge::getValue).limit(4).toList());
  }
}
