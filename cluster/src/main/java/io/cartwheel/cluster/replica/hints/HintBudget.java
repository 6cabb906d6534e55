package io.cartwheel.cluster.replica.hints;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How much this node keeps for others, in all shards together, and what became of it. Safe for use
 * by all threads.
 */
public final class HintBudget {
  public static final String DELIVERED = "hints.delivered";

  private static final Logger log = LoggerFactory.getLogger(HintBudget.class);
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final long maxBytes;
  private final Clock clock;
  private final Counter pending;
  private final Counter bytes;
  private final Counter delivered;
  private final Counter dropped;

  /** No warning is logged before this time. */
  private final AtomicLong quietUntilNanos;

  private final AtomicLong unwarned = new AtomicLong();

  /**
   * @param maxBytes above this no hint is made, unless this node holds the row only for others
   */
  public HintBudget(long maxBytes, Clock clock, MetricRegistry registry) {
    this.maxBytes = maxBytes;
    this.clock = clock;
    this.pending = registry.counter("hints.pending");
    this.bytes = registry.counter("hints.bytes");
    this.delivered = registry.counter(DELIVERED);
    this.dropped = registry.counter("hints.dropped");
    this.quietUntilNanos = new AtomicLong(clock.monotonicNanos());
  }

  boolean hasCapacity(long more) {
    return bytes.getCount() + more <= maxBytes;
  }

  void onAdded(long size) {
    pending.inc();
    bytes.inc(size);
  }

  void onResized(long byBytes) {
    bytes.inc(byBytes);
  }

  void onRemoved(long size) {
    pending.dec();
    bytes.dec(size);
  }

  /** A node has taken a row that was kept for it. */
  public void onDelivered() {
    delivered.inc();
  }

  void onRefused() {
    drop("hints.max-bytes is reached", 1);
  }

  /** Hints have been given up; the log mentions it now and then. */
  public void drop(String reason, long count) {
    dropped.inc(count);
    unwarned.addAndGet(count);
    long now = clock.monotonicNanos();
    long quietUntil = quietUntilNanos.get();
    if (now - quietUntil >= 0
        && quietUntilNanos.compareAndSet(quietUntil, now + WARNING_INTERVAL_NANOS)) {
      log.warn(
          "{}: {} hints dropped; what their targets missed is left to anti-entropy",
          reason,
          unwarned.getAndSet(0));
    }
  }
}
