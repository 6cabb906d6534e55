package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which peers can be reached, as far as this node can tell: connected, and heard from within the
 * timeout. Failure detection is local, as in the paper (section 4.8.3): nobody is asked for an
 * opinion, and nothing is moved because of the answer.
 *
 * <p>Silence counts only while this node itself was awake: if its own ticks were further apart than
 * they should be, it cannot tell a silent peer from its own deafness, and every connected peer gets
 * a fresh timeout. Time is an argument, in nanoseconds of a clock that never goes back. Not safe
 * for use by several threads at once.
 */
public final class Reachability {
  /** After this many timeouts of silence, a connection that seems to be up is no longer trusted. */
  private static final int RECONNECT_TIMEOUTS = 5;

  /**
   * A peer has come or gone.
   *
   * @param byConnection whether its connection came or went; otherwise it fell silent or was heard
   *     from again
   */
  public record Change(NodeName peer, boolean reachable, boolean byConnection) {}

  private static final class Peer {
    boolean connected;
    boolean reachable;
    boolean isOutOfStep;
    long heardNanos;
    long losses;
  }

  private final long timeoutNanos;
  private final long pauseNanos;
  private final SortedMap<NodeName, Peer> peers = new TreeMap<>();
  private final LocalHealth health = new LocalHealth();
  private final StallWindow stalls;
  private boolean ticked;
  private long lastTickNanos;

  /**
   * @param intervalNanos at which {@link #onTick} is called, and peers are heard from
   * @param timeoutNanos at least twice the interval
   */
  public Reachability(long intervalNanos, long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
    this.stalls = new StallWindow(intervalNanos);
    // A gap this long beyond the interval may have cost heartbeats; a shorter one cannot, together
    // with two intervals of waiting, reach the timeout.
    this.pauseNanos = intervalNanos + (timeoutNanos - intervalNanos) / 4;
  }

  public long timeoutNanos() {
    return timeoutNanos;
  }

  public StallWindow stalls() {
    return stalls;
  }

  public LocalHealth health() {
    return health;
  }

  public List<Change> onConnected(NodeName name, long nowNanos) {
    Peer peer = peers.computeIfAbsent(name, n -> new Peer());
    peer.connected = true;
    return heard(name, peer, nowNanos, true);
  }

  public List<Change> onDisconnected(NodeName name) {
    Peer peer = peers.get(name);
    if (peer == null) {
      return List.of();
    }
    peer.connected = false;
    peer.isOutOfStep = false;
    if (!peer.reachable) {
      return List.of();
    }
    peer.reachable = false;
    peer.losses++;
    stalls.onHungUp(name);
    return List.of(new Change(name, false, true));
  }

  /** Something has arrived from the peer. */
  public List<Change> onHeard(NodeName name, long nowNanos) {
    Peer peer = peers.get(name);
    // What arrives after the connection has ended was sent before that.
    return peer == null || !peer.connected ? List.of() : heard(name, peer, nowNanos, false);
  }

  private List<Change> heard(NodeName name, Peer peer, long nowNanos, boolean byConnection) {
    peer.heardNanos = nowNanos;
    if (peer.reachable || peer.isOutOfStep) {
      return List.of();
    }
    peer.reachable = true;
    stalls.onHeard(name);
    return List.of(new Change(name, true, byConnection));
  }

  /**
   * A peer is unreachable while the two hybrid clocks are too far apart to exchange rows, and while
   * a gateway avoids it ({@link MemberContacts}).
   */
  public List<Change> onClock(NodeName name, boolean isOutOfStep, long nowNanos) {
    Peer peer = peers.get(name);
    if (peer == null || !peer.connected || peer.isOutOfStep == isOutOfStep) {
      return List.of();
    }
    peer.isOutOfStep = isOutOfStep;
    if (!isOutOfStep || !peer.reachable) {
      return heard(name, peer, nowNanos, false);
    }
    peer.reachable = false;
    peer.losses++;
    return List.of(new Change(name, false, false));
  }

  /** Like {@link #onHeard}, for a peer that is reachable: its timeout starts over. */
  public void onSign(NodeName name, long atNanos) {
    Peer peer = peers.get(name);
    if (peer != null && peer.reachable) {
      peer.heardNanos = Math.max(peer.heardNanos, atNanos);
      if (atNanos >= lastTickNanos) {
        stalls.onHeard(name);
      }
    }
  }

  /** The peer's signs of life since then do not count: see {@link DeafPeers}. */
  public void onDeaf(NodeName name, long sinceNanos) {
    Peer peer = peers.get(name);
    if (peer != null && peer.reachable) {
      peer.heardNanos = Math.min(peer.heardNanos, sinceNanos);
    }
  }

  /** Called at every interval, after everything that has arrived was reported. */
  public List<Change> onTick(long nowNanos) {
    boolean wasPaused = ticked && nowNanos - lastTickNanos > pauseNanos;
    stalls.advance(ticked && !wasPaused ? health.discount(nowNanos - lastTickNanos) : 0);
    ticked = true;
    lastTickNanos = nowNanos;
    List<Change> changes = new ArrayList<>();
    peers.forEach((name, peer) -> {
      if (!peer.reachable) {
        return;
      }
      if (wasPaused) {
        peer.heardNanos = nowNanos;
      } else if (health.discount(nowNanos - peer.heardNanos) > timeoutNanos) {
        peer.reachable = false;
        peer.losses++;
        changes.add(new Change(name, false, false));
      }
    });
    return changes;
  }

  public void forget(NodeName gateway) {
    peers.remove(gateway);
  }

  /** How often the peer has become unreachable. */
  public long losses(NodeName name) {
    Peer peer = peers.get(name);
    return peer == null ? 0 : peer.losses;
  }

  /**
   * Connected peers that have been silent for so long that it is better to connect again: the other
   * end may be gone without a word.
   */
  public List<NodeName> toReconnect(long nowNanos) {
    List<NodeName> names = new ArrayList<>();
    peers.forEach((name, peer) -> {
      if (peer.connected
          && !peer.reachable
          && health.discount(nowNanos - peer.heardNanos) > RECONNECT_TIMEOUTS * timeoutNanos) {
        peer.heardNanos = nowNanos;
        names.add(name);
      }
    });
    return names;
  }

  /** The connected peers, silent ones too: a heartbeat may bring them back. */
  public SortedSet<NodeName> connected() {
    SortedSet<NodeName> names = new TreeSet<>();
    peers.forEach((name, peer) -> {
      if (peer.connected) {
        names.add(name);
      }
    });
    return names;
  }

  public SortedSet<NodeName> reachable() {
    SortedSet<NodeName> names = new TreeSet<>();
    peers.forEach((name, peer) -> {
      if (peer.reachable) {
        names.add(name);
      }
    });
    return names;
  }
}
