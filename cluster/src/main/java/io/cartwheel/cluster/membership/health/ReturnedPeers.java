package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.ring.NodeName;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The peers that have just connected again. Most likely they are new processes, which load classes,
 * shake hands and take hints all at once. Time is an argument, in nanoseconds of the monotonic
 * clock. Changed on the control loop, and read by all threads.
 */
@NullMarked
public final class ReturnedPeers {
  /**
   * A longer time would delay the peer's sync: the writes that pass it over can make new hints, and
   * those are delivered only once a second.
   */
  private static final long COLD_NANOS = 500_000_000;

  /**
   * A peer that has lost its data is slowest while its refill begins and the JIT compilers run. It
   * cannot get in sync before the refill ends, so it can be avoided for longer.
   */
  private static final long COLD_WITHOUT_DATA_NANOS = 5_000_000_000L;

  private record Return(long nanos, boolean hasLostData) {
    boolean isRecentAt(long nowNanos) {
      return nowNanos - nanos < (hasLostData ? COLD_WITHOUT_DATA_NANOS : COLD_NANOS);
    }
  }

  /** Replaced, never changed. */
  private volatile Map<NodeName, Return> returns = Collections.emptySortedMap();

  public void onReturned(NodeName peer, boolean hasLostData, long nowNanos) {
    Map<NodeName, Return> next = new TreeMap<>(returns);
    next.put(peer, new Return(nowNanos, hasLostData));
    returns = next;
  }

  public void onTick(long nowNanos) {
    if (!isEmpty()) {
      Map<NodeName, Return> next = new TreeMap<>(returns);
      next.values().removeIf(one -> !one.isRecentAt(nowNanos));
      returns = next;
    }
  }

  /** Nearly always true, which spares requests a look at the clock. */
  public boolean isEmpty() {
    return returns.isEmpty();
  }

  public boolean includes(NodeName peer, long nowNanos) {
    Return last = returns.get(peer);
    return last != null && last.isRecentAt(nowNanos);
  }

  /** Whether a peer that this {@link #includes} has come with another data directory. */
  public boolean hasLostData(NodeName peer) {
    Return last = returns.get(peer);
    return last != null && last.hasLostData;
  }
}
