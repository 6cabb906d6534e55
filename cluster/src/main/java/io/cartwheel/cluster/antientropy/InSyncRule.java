package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.Quorum;
import java.util.List;
import java.util.function.Predicate;

/** Decides when an owner has exchanged enough to have missed nothing. Pure. */
final class InSyncRule {
  private InSyncRule() {}

  /**
   * Whether this node has exchanged enough of a partition to know every acknowledged write: with
   * every other owner that it can reach and, for each keyspace that it keeps, with so many other
   * owners that together with them it overlaps every write quorum. A node that is not an owner is
   * never current.
   */
  static boolean isCurrent(
      Ownership ownership,
      int partition,
      List<Keyspace> keyspaces,
      Predicate<NodeName> isReachable,
      Predicate<NodeName> isExchanged) {
    Owners all = ownership.of(partition);
    if (all.ownPlace() < 0) {
      return false;
    }
    NodeName self = all.committed().get(all.ownPlace());
    Predicate<NodeName> isKnown = owner -> owner.equals(self) || isExchanged.test(owner);
    for (NodeName owner : all.committed()) {
      if (isReachable.test(owner) && !isKnown.test(owner)) {
        return false;
      }
    }
    for (Keyspace keyspace : keyspaces) {
      Owners owners = ownership.of(partition, keyspace.n());
      List<NodeName> nodes = owners.committed();
      Quorum overlap = keyspace.quorums(owners.copies()).overlap();
      if (owners.include(self) && !overlap.isMetBy(nodes, i -> isKnown.test(nodes.get(i)))) {
        return false;
      }
    }
    return true;
  }
}
