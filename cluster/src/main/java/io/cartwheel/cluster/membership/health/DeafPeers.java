package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.ring.NodeName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the peers that can send but not receive. Such a peer answers no request, yet its heartbeats
 * make it look merely busy. Each heartbeat echoes the last one that its sender has received, so a
 * peer is <em>deaf</em> once its echo has stood still for most of the timeout, until its echo
 * advances. A peer that keeps replying to requests is not deaf, whatever its echo says.
 *
 * <p>Time is an argument, in nanoseconds of the monotonic clock. On the control loop, unless a
 * method says otherwise.
 */
public final class DeafPeers {
  private static final class Peer {
    /** Since its last heartbeat. */
    volatile boolean hasReplied;

    /** Null unless its last heartbeat has shown it deaf. */
    volatile @Nullable Long deafSinceNanos;

    long echo;
    long heartbeatNanos;
    long connectedNanos;

    /** The round before the one that it was found to have missed; null while its echo advances. */
    @Nullable Long missingSinceNanos;
  }

  private final long intervalNanos;

  /**
   * A link that suddenly slows down stops the echo too, and a fail-over would cause siblings. So
   * this is as long as it can be for a heartbeat to show deafness within the timeout.
   */
  private final long graceNanos;

  /** The connected peers. Copied on each change, and looked up by name only. */
  private volatile Map<NodeName, Peer> peers = new HashMap<>();

  // When this node has sent its last two rounds of heartbeats.
  private long lastRoundNanos = Long.MIN_VALUE;
  private long previousRoundNanos = Long.MIN_VALUE;

  public DeafPeers(long intervalNanos, long timeoutNanos) {
    this.intervalNanos = intervalNanos;
    this.graceNanos = timeoutNanos - intervalNanos - intervalNanos / 2;
  }

  public void onConnected(NodeName name, long nowNanos) {
    Peer peer = new Peer();
    peer.heartbeatNanos = nowNanos;
    peer.connectedNanos = nowNanos;
    Map<NodeName, Peer> changed = new HashMap<>(peers);
    changed.put(name, peer);
    peers = changed;
  }

  public void onDisconnected(NodeName name) {
    Map<NodeName, Peer> changed = new HashMap<>(peers);
    changed.remove(name);
    peers = changed;
  }

  /** This node is about to send heartbeats to all peers. */
  public void onRound(long nowNanos) {
    previousRoundNanos = lastRoundNanos;
    lastRoundNanos = nowNanos;
  }

  /** From any thread. */
  public void onReply(NodeName name) {
    Peer peer = peers.get(name);
    // All loops come here for each reply, and a read leaves the cache line shared.
    if (peer != null && !peer.hasReplied) {
      peer.hasReplied = true;
    }
  }

  public void onHeartbeat(NodeName name, ClockReading reading, long nowNanos) {
    Peer peer = peers.get(name);
    if (peer == null) {
      return;
    }
    if (reading.answersNanos() != peer.echo) {
      peer.missingSinceNanos = null;
    } else if (peer.missingSinceNanos == null && hasMissedARound(peer, reading, nowNanos)) {
      peer.missingSinceNanos = dueRoundNanos(nowNanos) - intervalNanos;
    }
    // A deaf peer still answers old requests, so a reply does not restart its time.
    if (!peer.hasReplied || peer.deafSinceNanos != null) {
      Long since = peer.missingSinceNanos;
      peer.deafSinceNanos = since != null && nowNanos - since > graceNanos ? since : null;
    }
    peer.hasReplied = false;
    peer.echo = reading.answersNanos();
    peer.heartbeatNanos = nowNanos;
  }

  private boolean hasMissedARound(Peer peer, ClockReading reading, long nowNanos) {
    boolean hasEcho = reading.answersNanos() != 0;
    long heldNanos = hasEcho ? reading.heldNanos() : nowNanos - peer.connectedNanos;
    // A node that has stood still may send before it has read its socket.
    boolean followsAPause = nowNanos - peer.heartbeatNanos > 2 * intervalNanos;
    boolean wasSent =
        dueRoundNanos(nowNanos) > (hasEcho ? reading.answersNanos() : peer.connectedNanos);
    return wasSent && !followsAPause && heldNanos > intervalNanos + intervalNanos / 2;
  }

  /** The last round that has had half an interval to be echoed. */
  private long dueRoundNanos(long nowNanos) {
    return lastRoundNanos <= nowNanos - intervalNanos / 2 ? lastRoundNanos : previousRoundNanos;
  }

  /**
   * Since when the peer has heard nothing from this node; null unless it is deaf. From any thread.
   */
  public @Nullable Long deafSinceNanos(NodeName name) {
    Peer peer = peers.get(name);
    return peer == null || peer.hasReplied ? null : peer.deafSinceNanos;
  }

  /** From any thread. */
  public boolean isDeaf(NodeName name) {
    return deafSinceNanos(name) != null;
  }
}
