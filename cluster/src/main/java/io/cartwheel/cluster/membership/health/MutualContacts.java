package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.ring.NodeName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Tells which peers are sure to count this node as reachable. A peer that has echoed a heartbeat
 * waits a whole timeout for the next one, so each echo works as a lease. Changed on the control
 * loop, and read by all threads.
 */
@NullMarked
public final class MutualContacts {
  private record Period(long fromNanos, long untilNanos) {}

  private final long timeoutNanos;

  /** Copied on each change, and looked up by name only. */
  private volatile Map<NodeName, Period> periods = Map.of();

  public MutualContacts(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * @param hadUsDown whether the peer has found this node unreachable since its last heartbeat
   * @param echoNanos when this node has sent the heartbeat that the peer echoes; 0 for none
   */
  public void onHeartbeat(NodeName peer, boolean hadUsDown, long echoNanos, long nowNanos) {
    Period before = periods.get(peer);
    long fromNanos = before == null || hadUsDown ? nowNanos + timeoutNanos : before.fromNanos;
    // The margin covers a peer that finds this node deaf, which takes a little less than a timeout.
    long untilNanos = echoNanos == 0 ? nowNanos : echoNanos + timeoutNanos * 3 / 4;
    Map<NodeName, Period> next = new HashMap<>(periods);
    next.put(peer, new Period(fromNanos, untilNanos));
    periods = next;
  }

  public void onDisconnected(NodeName peer) {
    Map<NodeName, Period> next = new HashMap<>(periods);
    next.remove(peer);
    periods = next;
  }

  public boolean includes(NodeName peer, long nowNanos) {
    Period period = periods.get(peer);
    return period != null && nowNanos - period.fromNanos >= 0 && nowNanos - period.untilNanos < 0;
  }
}
