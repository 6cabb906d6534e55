package io.cartwheel.server.monitoring;

import io.cartwheel.cluster.metric.Metric;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives a metric's name for Prometheus from its own: the prefix {@code cartwheel_}, then its
 * words, then its base unit. The placeholder of {@code command.<name>.calls} becomes a label.
 */
public final class PrometheusName {
  private static final Set<String> UNIT_WORDS = Set.of("bytes", "ms", "micros");

  private PrometheusName() {}

  /** The name in queries; the series of a histogram add {@code _bucket} and so on. */
  public static String of(Metric metric) {
    return family(metric) + (metric.type() == Metric.Type.COUNTER ? "_total" : "");
  }

  /** The name without {@code _total}, which the client library adds. */
  static String family(Metric metric) {
    String words =
        Stream.of(metric.field().split("_"))
            .filter(word -> !word.startsWith("<") && !UNIT_WORDS.contains(word))
            .collect(Collectors.joining("_"));
    String unit =
        switch (metric.unit()) {
          case NONE -> "";
          case BYTES -> "_bytes";
          case MILLISECONDS, MICROSECONDS -> "_seconds";
        };
    return "cartwheel_" + (words.equals("error") ? "errors" : words) + unit;
  }

  /** The name of the metric's label; empty if it has none. */
  public static String label(Metric metric) {
    String name = metric.name();
    int open = name.indexOf('<');
    if (open < 0) {
      return "";
    }
    String placeholder = name.substring(open + 1, name.indexOf('>'));
    return placeholder.equals("name") ? name.substring(0, open - 1) : placeholder;
  }

  /** How many of the metric's own units make one base unit. */
  static double perBaseUnit(Metric metric) {
    return switch (metric.unit()) {
      case NONE, BYTES -> 1;
      case MILLISECONDS -> 1e3;
      case MICROSECONDS -> 1e6;
    };
  }
}
