package io.cartwheel.cluster.node;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.QuorumPolicy;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node reaches enough nodes for the reads and writes of all keyspaces in all partitions.
 * Quorums are sloppy, so fallbacks count as well as owners. Pure.
 */
final class QuorumCheck {
  private QuorumCheck() {}

  /** The first quorum that cannot be reached, in one line, or null. */
  static @Nullable String missingQuorum(
      Ownership ownership, List<Keyspace> keyspaces, Predicate<NodeName> isReachable) {
    for (Keyspace keyspace : keyspaces) {
      for (int partition = 0; partition < ownership.partitions(); partition++) {
        Owners owners = ownership.of(partition, keyspace.n());
        QuorumPolicy quorums = keyspace.quorums(owners.copies());
        int needed = Math.max(quorums.r(), quorums.w());
        long reached = owners.preferenceList().stream().filter(isReachable).limit(needed).count();
        if (reached < needed) {
          return "no quorum: "
              + (keyspace.path().equals("keyspaces.default")
                  ? "the default keyspace"
                  : "keyspace '" + keyspace.name() + "'")
              + " needs "
              + needed
              + " nodes and this node reaches "
              + reached;
        }
      }
    }
    return null;
  }
}
