package io.cartwheel.cluster.replica.hints;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.memory.MemoryAccount;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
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

  /** The index may take this fraction of the node's memory total, at the expense of the caches. */
  private static final int HEAP_DIVISOR = 4;

  /** What an entry of a {@link StorageKeyMap} takes beside its key, in a half-full page. */
  private static final int ENTRY_HEAP_BYTES = 72;

  private final long maxBytes;
  private final long maxHeapBytes;
  private final MemoryAccount heap;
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
  public HintBudget(long maxBytes, NodeMemory memory, Clock clock, MetricRegistry registry) {
    this.maxBytes = maxBytes;
    this.maxHeapBytes = memory.totalBytes() / HEAP_DIVISOR;
    this.heap = memory.newAccount(MemoryUse.HINTS);
    this.clock = clock;
    this.pending = registry.counter("hints.pending");
    this.bytes = registry.counter("hints.bytes");
    this.delivered = registry.counter(DELIVERED);
    this.dropped = registry.counter("hints.dropped");
    this.quietUntilNanos = new AtomicLong(clock.monotonicNanos());
  }

  /** Whether there is no room for another row that this node would keep only for others. */
  public boolean isFull() {
    return !hasCapacity(HintTable.ENTRY_BYTES);
  }

  boolean hasCapacity(long more) {
    return bytes.getCount() + more <= maxBytes && hasHeap();
  }

  private boolean hasHeap() {
    return heap.bytes() < maxHeapBytes;
  }

  /** A page of the index leaves room for half as many bytes again. */
  private static long heapBytesOf(EntryId id) {
    return ENTRY_HEAP_BYTES + StorageKey.bytesOf(id).length * 3L / 2;
  }

  void onAdded(EntryId id, long size) {
    heap.add(heapBytesOf(id));
    pending.inc();
    bytes.inc(size);
  }

  void onResized(long byBytes) {
    bytes.inc(byBytes);
  }

  void onRemoved(EntryId id, long size) {
    heap.add(-heapBytesOf(id));
    pending.dec();
    bytes.dec(size);
  }

  /** A node has taken a row that was kept for it. */
  public void onDelivered() {
    delivered.inc();
  }

  void onRefused() {
    drop(hasHeap() ? "hints.max-bytes is reached" : "hints fill their share of the heap", 1);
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
