package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.ring.NodeName;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replica may be current without an owner that is back, but cannot compare the
 * partition yet because it is scanning its rows. The same holds for an owner whose storage engine
 * has stalled.
 *
 * <p>That owner counts as still absent if it is the only member that has been away since this
 * replica last had exchanged with all owners. The others have then kept every write that they have
 * acknowledged, and {@link InSyncRule} still demands that they overlap every write quorum. After a
 * second absence the scanning owner may hold the only copy of a write. Pure.
 */
final class SoleAbsence {
  private boolean wasComplete;
  private @Nullable NodeName absent;
  private boolean isExcused;

  /** The replica has exchanged with all other owners. */
  void onComplete() {
    wasComplete = true;
    absent = null;
    isExcused = false;
  }

  /** A member has come or gone, or has had to do without this node. */
  void onAbsence(NodeName member) {
    wasComplete &= absent == null || absent.equals(member);
    absent = member;
    isExcused = false;
  }

  /** Earlier exchanges prove nothing any more. */
  void forget() {
    wasComplete = false;
    isExcused = false;
  }

  /** The member that may be excused and is not yet; null if there is none. */
  @Nullable NodeName candidate() {
    return wasComplete && !isExcused ? absent : null;
  }

  /** The candidate is scanning. It stays excused until the exchange that follows its scan. */
  void excuse() {
    isExcused = true;
  }

  /** Whether no other member has been away. */
  boolean mayDoWithout(NodeName owner) {
    return wasComplete && (absent == null || absent.equals(owner));
  }

  boolean excuses(NodeName owner) {
    return isExcused && owner.equals(absent);
  }
}
