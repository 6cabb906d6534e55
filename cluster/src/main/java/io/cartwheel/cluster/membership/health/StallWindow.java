package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tells a peer that may only be paused from one that has been silent for longer than {@link
 * Consistency#MAX_STALL_MILLIS}. A peer that was never heard from has been silent since this node's
 * start. Silence counts only while this node is awake. On the control loop, except for the queries.
 */
public final class StallWindow {
  private final long windowNanos;

  /** For each peer within the window, how long it has been silent. */
  private final SortedMap<NodeName, Long> silentNanos = new TreeMap<>();

  private final Set<NodeName> hungUp = Collections.synchronizedSet(new TreeSet<>());

  private long awakeNanos;
  private volatile NodeNames within = NodeNames.NONE;
  private volatile boolean isStarting = true;

  StallWindow(long heartbeatIntervalNanos) {
    // A stall can begin just before a heartbeat is due, and a tick counts its whole interval.
    this.windowNanos = Consistency.MAX_STALL_MILLIS * 1_000_000 + 2 * heartbeatIntervalNanos;
  }

  void onHungUp(NodeName peer) {
    if (silentNanos.containsKey(peer)) {
      hungUp.add(peer);
    }
  }

  void onHeard(NodeName peer) {
    hungUp.remove(peer);
    if (silentNanos.put(peer, 0L) == null) {
      within = new NodeNames(silentNanos.keySet());
    }
  }

  /** This node has been listening for so much longer. */
  void advance(long nanos) {
    awakeNanos += nanos;
    isStarting = awakeNanos <= windowNanos;
    silentNanos.replaceAll((peer, silent) -> silent + nanos);
    if (silentNanos.values().removeIf(silent -> silent > windowNanos)) {
      within = new NodeNames(silentNanos.keySet());
      hungUp.retainAll(silentNanos.keySet());
    }
  }

  public boolean mayBePaused(NodeName peer) {
    return isStarting || within.contains(peer);
  }

  /** Whether a stall can explain a silence of this length. */
  public boolean covers(long nanos) {
    return nanos <= windowNanos;
  }

  public boolean hasHungUp(NodeName peer) {
    return hungUp.contains(peer);
  }
}
