package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import java.util.BitSet;

/**
 * Tells when no member can bring an old row any more, from a stale replica, a hint or a commit
 * record.
 */
public final class Convergence {
  /**
   * A power loss can bring back a hint or a record until its deletion is synced, which is due each
   * second.
   */
  private static final long LASTING_NANOS = 3_000_000_000L;

  private final NodeName self;
  private final Heartbeats heartbeats;
  private long sinceNanos = Long.MAX_VALUE;
  private volatile boolean hasLasted;

  public Convergence(NodeName self, Heartbeats heartbeats) {
    this.self = self;
    this.heartbeats = heartbeats;
  }

  /** On the control loop. */
  public void onTick(MembershipView view, HeldForOthers held, long nowNanos) {
    boolean isConverged =
        view.isWhole()
            && BitSet.valueOf(held.handingOn()).isEmpty()
            && view.members().stream().map(Member::name).allMatch(this::holdsNothingOld);
    sinceNanos = isConverged ? Math.min(sinceNanos, nowNanos) : Long.MAX_VALUE;
    hasLasted = isConverged && nowNanos - sinceNanos >= LASTING_NANOS;
  }

  private boolean holdsNothingOld(NodeName member) {
    return heartbeats.isInSync(member)
        && (member.equals(self) || !heartbeats.reports().isHandingOnAny(member));
  }

  /** As {@link io.cartwheel.cluster.shard.Ring#isConverged}; from any thread. */
  public boolean hasLasted() {
    return hasLasted;
  }
}
