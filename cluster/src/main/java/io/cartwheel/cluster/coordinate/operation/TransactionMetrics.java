package io.cartwheel.cluster.coordinate.operation;

import static io.cartwheel.cluster.metric.Metric.Unit.MICROSECONDS;
import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.gauge;
import static io.cartwheel.cluster.metric.Metric.histogram;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** What transactions count and measure. Safe for use by all threads. */
public final class TransactionMetrics {
  public static final String BLOCKED_KEYS = "transaction.blocked-keys";

  public static final List<Metric> ALL =
      List.of(
          histogram("transaction.time", "time taken by transactions that clients sent to this node")
              .in(MICROSECONDS),
          histogram("transaction.batch-size", "transactions that committed together"),
          counter(
              "transaction.shared-batches",
              "batches in which transactions on unrelated keys committed together"),
          counter(
              "transaction.split-batches",
              "shared batches whose transactions ran again apart, so that none delays another"),
          counter("transaction.spanning-batches", "shared batches whose keys had different owners"),
          counter(
              "transaction.shared-on-several-keys",
              "transactions on several keys that committed in a shared batch"),
          counter(
              "transaction.locked-keys-left",
              "keys that a shared batch left behind because they were locked, or their owners differed"),
          counter(
              "transaction.late-keys-left",
              "keys that a shared batch left behind because an owner answered late"),
          counter("transaction.unlocked-reads", "transactions that only read, and needed no lock"),
          counter(
              "transaction.fetches",
              "round trips for parts of a collection that did not come with its lock"),
          counter(
              "transaction.rounds",
              "serial rounds of locking, fetching and validating at other nodes"),
          counter(
              "transaction.stale-reads",
              "optimistic attempts that failed their validation and ran again"),
          counter(
              "transaction.wounds", "attempts that gave way to an older transaction and ran again"),
          counter("transaction.faults", "attempts that ended because a node failed or refused"),
          counter(
              "transaction.in-doubt",
              "batches answered with an error although they may have committed"),
          counter(
              "transaction.recovered",
              "commit records that this node delivered in place of their executor"),
          gauge(
              BLOCKED_KEYS,
              "keys that stay locked here because the nodes that know the outcome of a transaction are missing"),
          counter(
              "transaction.broken-locks",
              "locks that this node ended because nobody was at work on their transaction"));

  public final Histogram micros;
  public final Histogram batchSize;
  public final Counter sharedBatches;
  public final Counter splitBatches;
  public final Counter spanningBatches;
  public final Counter sharedOnSeveralKeys;
  public final Counter lockedKeysLeft;
  public final Counter lateKeysLeft;
  public final Counter unlockedReads;
  public final Counter fetches;
  public final Counter rounds;
  public final Counter staleReads;
  public final Counter wounds;
  public final Counter faults;
  public final Counter inDoubt;
  public final Counter recovered;
  public final Counter brokenLocks;
  public final Counter blockedKeys;

  TransactionMetrics(MetricRegistry registry) {
    micros = registry.histogram("transaction.time");
    batchSize = registry.histogram("transaction.batch-size");
    sharedBatches = registry.counter("transaction.shared-batches");
    splitBatches = registry.counter("transaction.split-batches");
    spanningBatches = registry.counter("transaction.spanning-batches");
    sharedOnSeveralKeys = registry.counter("transaction.shared-on-several-keys");
    lockedKeysLeft = registry.counter("transaction.locked-keys-left");
    lateKeysLeft = registry.counter("transaction.late-keys-left");
    unlockedReads = registry.counter("transaction.unlocked-reads");
    fetches = registry.counter("transaction.fetches");
    rounds = registry.counter("transaction.rounds");
    staleReads = registry.counter("transaction.stale-reads");
    wounds = registry.counter("transaction.wounds");
    faults = registry.counter("transaction.faults");
    inDoubt = registry.counter("transaction.in-doubt");
    recovered = registry.counter("transaction.recovered");
    brokenLocks = registry.counter("transaction.broken-locks");
    blockedKeys = registry.counter(BLOCKED_KEYS);
  }
}
