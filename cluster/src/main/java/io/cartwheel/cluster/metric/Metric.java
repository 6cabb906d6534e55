package io.cartwheel.cluster.metric;

import com.codahale.metrics.MetricRegistry;

/**
 * Describes one metric, for everything that shows metrics. Its value is in the node's registry,
 * under its name.
 *
 * @param name words with dots and dashes between them; one in angle brackets, as in {@code
 *     error.<code>}, stands for many metrics that differ in it
 * @param help what it tells, in a few words
 */
public record Metric(String name, Type type, Unit unit, String help) {
  /** How its value behaves. */
  public enum Type {
    /** Only grows while the process runs. */
    COUNTER,
    /** Is what it is now. */
    GAUGE,
    /** Is a distribution of values. */
    HISTOGRAM
  }

  /** What its values are measured in. */
  public enum Unit {
    /** Nothing: they count. */
    NONE,
    BYTES,
    MILLISECONDS,
    MICROSECONDS
  }

  public static Metric counter(String name, String help) {
    return new Metric(name, Type.COUNTER, Unit.NONE, help);
  }

  public static Metric gauge(String name, String help) {
    return new Metric(name, Type.GAUGE, Unit.NONE, help);
  }

  public static Metric histogram(String name, String help) {
    return new Metric(name, Type.HISTOGRAM, Unit.NONE, help);
  }

  /** The same in another unit. */
  public Metric in(Unit other) {
    return new Metric(name, type, other, help);
  }

  /** Its name where no dots or dashes may be: in INFO, and for most tools that collect metrics. */
  public String field() {
    return name.replace('.', '_').replace('-', '_');
  }

  /** For a node that lacks the part which measures it, so that all nodes have the same metrics. */
  public void registerZero(MetricRegistry registry) {
    switch (type) {
      case COUNTER -> registry.counter(name);
      case GAUGE -> registry.gauge(name, () -> () -> 0L);
      case HISTOGRAM -> registry.histogram(name);
    }
  }
}
