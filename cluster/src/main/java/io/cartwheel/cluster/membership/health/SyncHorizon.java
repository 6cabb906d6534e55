package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.HybridClock;
import org.jspecify.annotations.Nullable;

/** Follows the {@link Completeness} of this cluster's own writes, by the members' heartbeats. */
public final class SyncHorizon {
  /** A node that has just met its peers may not have acted on their reports of hints yet. */
  private static final long SETTLE_NANOS = 500_000_000;

  /** Far longer than it takes to notice that a member is cut off or has missed a write. */
  private static final long NOTICE_MILLIS = 30_000;

  private record Judged(MembershipView view, Completeness completeness) {}

  private final NodeName self;
  private final Heartbeats heartbeats;
  private long inSyncSinceNanos = Long.MAX_VALUE;
  private volatile long syncedTime;
  private volatile @Nullable Judged judged;

  public SyncHorizon(NodeName self, Heartbeats heartbeats) {
    this.self = self;
    this.heartbeats = heartbeats;
  }

  /** On the control loop. */
  public void onTick(MembershipView view, long nowNanos, long clusterMillis) {
    int absent = 0;
    boolean areInSync = judgementOf(view) != null;
    for (Member member : view.members()) {
      if (member.name().equals(self) || view.reachable().contains(member.name())) {
        areInSync &= heartbeats.isInSync(member.name());
      } else {
        absent++;
      }
    }
    inSyncSinceNanos = areInSync ? Math.min(inSyncSinceNanos, nowNanos) : Long.MAX_VALUE;
    if (!areInSync || nowNanos - inSyncSinceNanos < SETTLE_NANOS) {
      absent = Completeness.UNKNOWN;
    } else if (absent == 0) {
      syncedTime = HybridClock.ofMillis(Math.max(0, clusterMillis - NOTICE_MILLIS));
    }
    judged = new Judged(view, completeness(view, absent));
  }

  /** From any thread. */
  public Completeness in(MembershipView view) {
    Completeness known = judgementOf(view);
    return known != null ? known : completeness(view, Completeness.UNKNOWN);
  }

  private @Nullable Completeness judgementOf(MembershipView view) {
    Judged last = judged;
    return last != null && areAlike(last.view, view) ? last.completeness : null;
  }

  // A table is immutable, and costly to compare.
  @SuppressWarnings("ReferenceEquality")
  private static boolean areAlike(MembershipView one, MembershipView other) {
    return one == other
        || (one.table() == other.table()
            && one.members().equals(other.members())
            && one.reachable().inOrder().equals(other.reachable().inOrder()));
  }

  private Completeness completeness(MembershipView view, int absent) {
    return new Completeness(view.members().size(), absent, syncedTime, Long.MAX_VALUE);
  }
}
