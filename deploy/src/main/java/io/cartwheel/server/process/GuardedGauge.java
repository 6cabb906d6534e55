package io.cartwheel.server.process;

import com.codahale.metrics.Gauge;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gauge that keeps its last value while it cannot be read. Gauges are read on event loops, where
 * an exception would stop the node, and one failed figure must not hide all the others.
 */
final class GuardedGauge implements Gauge<Object> {
  private static final Logger log = LoggerFactory.getLogger(GuardedGauge.class);

  private final String name;
  private final Gauge<?> source;
  private volatile Object lastValue = 0L;
  private volatile boolean isFailing;

  GuardedGauge(String name, Gauge<?> source) {
    this.name = name;
    this.source = source;
  }

  @Override
  public Object getValue() {
    try {
      Object value = source.getValue();
      lastValue = value;
      isFailing = false;
      return value;
    } catch (RuntimeException e) {
      if (!isFailing) {
        log.warn("the metric {} cannot be read, and keeps its last value", name, e);
      }
      isFailing = true;
      return lastValue;
    }
  }
}
