package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps an owner that returns, and the node that has stood in for it, from both computing a write
 * from the same version. Nodes notice a return one after the other, so two rules are needed:
 *
 * <ol>
 *   <li>The stand-in executes nothing once it has heard from the owner.
 *   <li>The owner reads from all other owners, and so from its stand-in, before it executes.
 * </ol>
 *
 * <p>Then the stand-in has executed a write before it answers the owner, or does not execute it at
 * all. The owner cannot tell a stand-in that is late from one that is down, so it insists only for
 * half a request timeout: after that the two count as the sides of a network partition.
 */
public final class FailbackGuard {
  private FailbackGuard() {}

  /** Whether this node has started, woken, or ceased to be alone, only a moment ago. */
  public static boolean isReturning(RequestShard shard, int partition) {
    return shard.isMomentAgo(
        Math.max(shard.health().metNanos(), shard.freshness().wokenNanos(partition)));
  }

  /** Whether a write must not be executed now. It is refused as busy, and so is routed anew. */
  static boolean holdsUp(
      RequestShard shard, PendingWrite write, List<KeyReplicas> keys, boolean hasHeardAllOwners) {
    Owners owners = KeyReplicas.narrowest(keys).owners();
    return shard.leavesWritesToOthers(owners)
        || (write.isFirstInReach() && isEarlierOneBack(shard, owners))
        || (write.needsRead() && !hasHeardAllOwners && isReturning(shard, keys.get(0).partition()));
  }

  private static boolean isEarlierOneBack(RequestShard shard, Owners owners) {
    if (owners.ownPlace() == 0) {
      return false;
    }
    Predicate<NodeName> mayCoordinate = shard.choice().coordinators(owners);
    // In this order: a peer ceases to be the former only when it has become the latter.
    return owners.reachableBefore(
            node -> shard.health().isAboutToBeReachable(node) || mayCoordinate.test(node))
        != null;
  }
}
