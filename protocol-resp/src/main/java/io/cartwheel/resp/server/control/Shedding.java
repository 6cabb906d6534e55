package io.cartwheel.resp.server.control;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node sends its clients to other nodes: while it is {@linkplain
 * RingView#isCutOff cut off}, and before it stops. No library leaves a node over {@code -NOQUORUM},
 * but all act on a closed connection or on {@code MOVED}. Safe for use by all threads.
 */
public final class Shedding {
  private static final Logger LOG = LoggerFactory.getLogger(Shedding.class);

  public static final long TICK_MILLIS = 100;

  /**
   * A peer's silence counts from its last heartbeat, so a stall just below the failure timeout can
   * make it unreachable for a moment. In ticks, so that a pause of this node confirms nothing.
   */
  private static final int CONFIRMING_TICKS = 4;

  private static final long SHEDDING_SECONDS = 10;

  /** What becomes of a command whose quorum this node cannot meet. */
  public enum Phase {
    /** The node is not cut off, so the command runs. */
    SERVING,
    /** The node has just been cut off, and the command waits to see whether that lasts. */
    CONFIRMING,
    /** The command does not begin, and its client is sent away. */
    SHEDDING,
    /** All other nodes may be down, so the command runs, and its error says what is wrong. */
    ALONE
  }

  private final RingView ring;
  private final Clock clock;

  /** A node that is still connecting to its peers has lost nothing. */
  private volatile Phase phase = Phase.ALONE;

  private volatile boolean wasInMinority;
  private volatile int reachedNodes;
  private volatile boolean isStopping;
  private volatile @Nullable Ownership firstOwnership;
  private int ticks;
  private long cutNanos;

  public Shedding(RingView ring, Clock clock) {
    this.ring = ring;
    this.clock = clock;
  }

  /** Cheap enough for every command, and does not wait for a tick to notice a cut or its end. */
  public Phase phase() {
    if (ring.isInMinority() != wasInMinority) {
      refresh();
    }
    return phase;
  }

  /** Whether this is a gateway that can use fewer than half of the members. It sheds nobody. */
  public boolean isGatewayInMinority() {
    return ring.isGateway() && ring.isInMinority();
  }

  /** Whether a node that is cut off reaches fewer nodes than this, itself included. */
  public boolean lacks(int quorum) {
    return quorum > reachedNodes;
  }

  /**
   * Whether a member has joined since this node started, so that clients' slot maps may lack it.
   */
  public boolean isNewMember(NodeName member) {
    Ownership first = firstOwnership;
    return first != null && !first.isMember(member);
  }

  /** Returns whether shedding has begun with this tick. */
  public synchronized boolean onTick() {
    if (firstOwnership == null) {
      firstOwnership = ring.ownership();
    }
    refresh();
    if (phase == Phase.CONFIRMING && ++ticks == CONFIRMING_TICKS) {
      LOG.warn("cut off from a quorum: sending clients away for up to {} s", SHEDDING_SECONDS);
      phase = Phase.SHEDDING;
      return true;
    }
    if (phase == Phase.SHEDDING
        && TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNanos() - cutNanos) >= SHEDDING_SECONDS) {
      phase = Phase.ALONE;
    }
    return false;
  }

  private synchronized void refresh() {
    boolean isInMinority = ring.isInMinority();
    if (isInMinority && ring.isCutOff()) {
      reachedNodes =
          ring.lacksLease()
              ? 0
              : (int) ring.members().stream().filter(RingView.Peer::reachable).count();
      if (phase == Phase.SERVING) {
        ticks = 0;
        cutNanos = clock.monotonicNanos();
        phase = Phase.CONFIRMING;
      }
    } else if (ring.ownership() != null) {
      phase = Phase.SERVING;
    }
    wasInMinority = isInMinority;
  }

  /**
   * As {@link io.cartwheel.resp.command.Services#disownsSlots}. That outlasts the shedding, or
   * clients would return with their next refresh, unless this node can still serve some keys.
   */
  boolean disownsSlots() {
    return switch (phase()) {
      case SERVING -> false;
      case CONFIRMING, SHEDDING -> true;
      case ALONE ->
          ring.isCutOff()
              && ring.admin().keyspaces().inEffect().all().stream()
                  .allMatch(keyspace -> lacks(Math.min(keyspace.r(), keyspace.w())));
    };
  }

  /** The node is drained and about to stop, so its cluster port redirects from now on. */
  public void onStopping() {
    isStopping = true;
  }

  public boolean isStopping() {
    return isStopping;
  }
}
