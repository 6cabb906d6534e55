package io.cartwheel.resp.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import io.cartwheel.cluster.ring.Keyspace;
import java.net.URLEncoder;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the siblings that were sent to clients which expected a single value. It counts by
 * keyspace, so keys never become labels, and only an operator can add a counter. Thread-safe.
 */
@NullMarked
public final class SiblingReplies {
  private static final String PREFIX = "sibling-replies.";

  static final Metric METRIC =
      Metric.counter(
          PREFIX + "<keyspace>",
          "keys for which a plain GET or MGET found siblings, which Redis clients cannot read");

  private final MetricRegistry registry;
  private final Map<String, Counter> byKeyspace = new ConcurrentHashMap<>();

  SiblingReplies(MetricRegistry registry) {
    this.registry = registry;
    // A node without such replies exports a zero, so that a dashboard can tell it from no data.
    byKeyspace.put("default", registry.counter(PREFIX + "default"));
  }

  /** The name of a keyspace's count in INFO, where a colon or a line break would end it. */
  public static String field(String keyspaceName) {
    return "sibling_replies_" + URLEncoder.encode(keyspaceName, UTF_8);
  }

  public void count(Keyspace keyspace) {
    byKeyspace.computeIfAbsent(keyspace.name(), name -> registry.counter(PREFIX + name)).inc();
  }

  /** The counts by their {@link #field}. */
  public Map<String, Long> fields() {
    Map<String, Long> fields = new TreeMap<>();
    byKeyspace.forEach((name, counter) -> fields.put(field(name), counter.getCount()));
    return fields;
  }

  void reset() {
    byKeyspace.values().forEach(counter -> counter.dec(counter.getCount()));
  }
}
