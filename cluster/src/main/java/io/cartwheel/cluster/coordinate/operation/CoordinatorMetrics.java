package io.cartwheel.cluster.coordinate.operation;

import static io.cartwheel.cluster.metric.Metric.Unit.MICROSECONDS;
import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.histogram;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** What coordination counts and measures. Safe for use by all threads. */
public final class CoordinatorMetrics {
  public static final String READ_REPAIRS = "coordinator.read-repairs";
  public static final String HEDGED_READS = "coordinator.hedged-reads";
  public static final String FORWARDS = "coordinator.forwards";

  public static final List<Metric> ALL =
      List.of(
          histogram("coordinator.get", "time taken by reads that could not be answered at once")
              .in(MICROSECONDS),
          histogram("coordinator.put", "time taken by writes that clients sent to this node")
              .in(MICROSECONDS),
          histogram(
              "coordinator.siblings-per-read",
              "live values found by a read; more than 1 means that somebody should merge them"),
          counter(READ_REPAIRS, "stale copies brought up to date after a read"),
          counter(
              HEDGED_READS, "reads that asked one more replica because one of the first was slow"),
          counter(
              "coordinator.bulk-reads",
              "reads of small keys that this gateway answered after one shared round trip"),
          counter(FORWARDS, "writes and queries passed on to the node that coordinates them"),
          counter("coordinator.retries", "attempts at a write or a query after the first"),
          counter(
              "coordinator.no-quorums", "requests that failed because too few replicas answered"),
          counter("coordinator.busy", "requests refused because too many were under way"),
          counter(
              "coordinator.lock-waits",
              "times that a read or a write waited for a transaction's lock"));

  public final Histogram getMicros;
  public final Histogram putMicros;
  public final Histogram siblingsPerRead;
  public final Counter readRepairs;
  public final Counter hedgedReads;
  public final Counter bulkReads;
  public final Counter forwards;
  public final Counter retries;
  public final Counter noQuorums;
  public final Counter busy;
  public final Counter lockWaits;
  public final TransactionMetrics transactions;

  CoordinatorMetrics(MetricRegistry registry) {
    getMicros = registry.histogram("coordinator.get");
    putMicros = registry.histogram("coordinator.put");
    siblingsPerRead = registry.histogram("coordinator.siblings-per-read");
    readRepairs = registry.counter(READ_REPAIRS);
    hedgedReads = registry.counter(HEDGED_READS);
    bulkReads = registry.counter("coordinator.bulk-reads");
    forwards = registry.counter(FORWARDS);
    retries = registry.counter("coordinator.retries");
    noQuorums = registry.counter("coordinator.no-quorums");
    busy = registry.counter("coordinator.busy");
    lockWaits = registry.counter("coordinator.lock-waits");
    transactions = new TransactionMetrics(registry);
  }
}
