package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Steers requests away from owners that {@linkplain PeerHealth#isLagging lag}. It only ever chooses
 * among owners, so quorums intersect whatever each node thinks of its peers. Safe for use by all
 * threads.
 */
@NullMarked
public final class OwnerChoice {
  private OwnerChoice() {}

  /**
   * The order in which to ask replicas: this node, the other owners, the avoided ones, the
   * fallbacks.
   */
  public static List<NodeName> askingOrder(Owners owners, Predicate<NodeName> isAvoided) {
    List<NodeName> usual = owners.selfFirst();
    for (int i = 0; i < owners.copies() - 1; i++) {
      if (isAvoided.test(usual.get(i))) {
        List<NodeName> avoided = owners.committed().stream().filter(isAvoided).toList();
        List<NodeName> order = new ArrayList<>(usual);
        order.removeAll(avoided);
        order.addAll(owners.copies() - avoided.size(), avoided);
        return order;
      }
    }
    return usual;
  }

  /**
   * The usual coordinator, unless it lags and a quorum of other owners does not; then the first
   * eligible of those.
   */
  public static NodeName coordinator(
      Ring ring, KeyReplicas key, NodeName usual, Predicate<NodeName> isEligible) {
    PeerHealth health = ring.health();
    if (!isAnyQuorumEnough(ring, key) || !health.isLagging(usual)) {
      return usual;
    }
    if (health.isRecovering(usual) && !health.isOverdue(usual)) {
      // A new process is often slow, and would never get in sync while it is passed over.
      return usual;
    }
    List<NodeName> prompt =
        key.owners().committed().stream().filter(owner -> isPrompt(health, owner)).toList();
    return prompt.size() < key.policy().lock().size()
        ? usual
        : prompt.stream().filter(isEligible).findFirst().orElse(usual);
  }

  /**
   * Whether the key is safe without a lock at its first owner. Blind writes of eventual keys ask no
   * other node, and neither do the watermarks for linked sites.
   */
  public static boolean isAnyQuorumEnough(Ring ring, KeyReplicas key) {
    return key.keyspace().consistency().isTransactional()
        && key.owners().isSettled()
        && !ring.keyspaceChange().isUnderWay()
        && !ring.sites().isLinked();
  }

  /** Whether every owner can be expected to grant a lock and to store rows at once. */
  public static boolean areAllPrompt(PeerHealth health, Owners owners) {
    for (int i = 0; i < owners.copies(); i++) {
      if (!isPrompt(health, owners.committed().get(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isPrompt(PeerHealth health, NodeName owner) {
    return health.isReachable(owner)
        && !health.isLagging(owner)
        && !health.isImpaired(owner)
        && !health.isRecovering(owner);
  }
}
