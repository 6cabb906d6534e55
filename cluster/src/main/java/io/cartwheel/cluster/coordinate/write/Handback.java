package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps an owner that returns, and the node that has stood in for it, from both computing a write
 * from the same version. Nodes notice a return one after the other, so two rules are needed:
 *
 * <ol>
 *   <li>The stand-in stamps nothing once it has heard from the owner.
 *   <li>The owner reads from all other owners, and so from its stand-in, before it stamps.
 * </ol>
 *
 * <p>Then the stand-in has stamped a write before it answers the owner, or does not stamp it at
 * all. The owner cannot tell a stand-in that is late from one that is down, so it insists only for
 * half a request's time: after that the two are on the sides of a cut.
 */
final class Handback {
  private Handback() {}

  /** Whether all owners are to be asked before these writes are stamped. */
  static boolean wantsAllOwners(RequestShard shard, List<PendingWrite> writes, int partition) {
    return isReturning(shard, partition) && writes.stream().anyMatch(Handback::computes);
  }

  private static boolean computes(PendingWrite write) {
    return write.needsRead() && !write.isQuery();
  }

  /** Whether this node has started, woken, or ceased to be alone, only a moment ago. */
  private static boolean isReturning(RequestShard shard, int partition) {
    return shard.isMomentAgo(
        Math.max(shard.ring().metNanos(), shard.freshness().wokenNanos(partition)));
  }

  /**
   * Whether a write must not be stamped now. It is refused as busy, and so comes again by the way
   * of a new one.
   *
   * @param hasHeardAllOwners whether all owners have said what they know of its keys
   */
  static boolean holdsUp(
      RequestShard shard, PendingWrite write, PutRow[] rows, boolean hasHeardAllOwners) {
    return (write.isFirstInReach && isEarlierOneBack(shard, narrowest(rows)))
        || (computes(write)
            && !hasHeardAllOwners
            && isReturning(shard, rows[0].owners().partition()));
  }

  /** The owners by which a write has found its coordinator. */
  private static Owners narrowest(PutRow[] rows) {
    PutRow narrowest = rows[0];
    for (PutRow row : rows) {
      narrowest = row.keyspace().n() < narrowest.keyspace().n() ? row : narrowest;
    }
    return narrowest.owners();
  }

  private static boolean isEarlierOneBack(RequestShard shard, Owners owners) {
    Predicate<NodeName> mayCoordinate = shard.coordinators(owners);
    // In this order: a peer ceases to be the former only when it has become the latter.
    return owners.reachableBefore(
            node -> shard.ring().isAboutToBeReachable(node) || mayCoordinate.test(node))
        != null;
  }
}
