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

  /** Replaced, never changed. */
  private volatile Map<NodeName, Long> returnedNanos = Collections.emptySortedMap();

  public void onReturned(NodeName peer, long nowNanos) {
    Map<NodeName, Long> next = new TreeMap<>(returnedNanos);
    next.put(peer, nowNanos);
    returnedNanos = next;
  }

  public void onTick(long nowNanos) {
    if (!isEmpty()) {
      Map<NodeName, Long> next = new TreeMap<>(returnedNanos);
      next.keySet().removeIf(peer -> !includes(peer, nowNanos));
      returnedNanos = next;
    }
  }

  /** Nearly always true, which spares requests a look at the clock. */
  public boolean isEmpty() {
    return returnedNanos.isEmpty();
  }

  public boolean includes(NodeName peer, long nowNanos) {
    Long since = returnedNanos.get(peer);
    return since != null && nowNanos - since < COLD_NANOS;
  }
}
