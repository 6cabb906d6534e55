package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.ring.RefusedPeer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The peers that keep calling in vain. Members forget a gateway soon after its link has closed, so
 * these calls are the only trace of one that is locked out. Safe for use by all threads.
 */
@NullMarked
final class RefusedPeers {
  /** Anybody who reaches the port can add entries, so the oldest make room. */
  static final int MAX_PEERS = 16;

  /** Several times the longest pause between the calls of a peer that is still running. */
  static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Clock clock;

  /** In the order of their latest calls. */
  private final Map<RefusedPeer, Long> refusedNanos = new LinkedHashMap<>();

  RefusedPeers(Clock clock) {
    this.clock = clock;
  }

  synchronized void onRefused(RefusedPeer peer) {
    refusedNanos.remove(peer);
    refusedNanos.put(peer, clock.monotonicNanos());
    if (refusedNanos.size() > MAX_PEERS) {
      refusedNanos.remove(refusedNanos.keySet().iterator().next());
    }
  }

  /**
   * Forgets all peers at the host, because a gateway that was mended and restarted has a new name.
   * One that is still locked out calls again.
   */
  synchronized void onAdmitted(String host) {
    refusedNanos.keySet().removeIf(peer -> peer.host().equals(host));
  }

  synchronized List<RefusedPeer> recent() {
    long nowNanos = clock.monotonicNanos();
    refusedNanos.values().removeIf(nanos -> nowNanos - nanos > KEEP_NANOS);
    return List.copyOf(refusedNanos.keySet());
  }
}
