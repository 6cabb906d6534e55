package io.cartwheel.cluster.node;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.QuorumPolicy;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node reaches enough nodes for the reads and writes of its keyspaces in all partitions.
 * Each method returns the first quorum that is missing, in one line, or null. Pure.
 *
 * @param hasVote whether the node itself counts for a partition's strict keys. A peer that does not
 *     count reports that in its own state
 */
record QuorumCheck(
    Ownership ownership,
    List<Keyspace> keyspaces,
    Predicate<NodeName> isReachable,
    IntPredicate hasVote) {
  /**
   * The quorums without which clients are better off at another node: those of the eventual
   * keyspaces, and of the default one at any level. Fallbacks count as well as owners.
   */
  @Nullable String ofNode() {
    for (Keyspace keyspace : keyspaces) {
      String missing =
          isDefault(keyspace) || !keyspace.consistency().isTransactional()
              ? missingNodes(keyspace)
              : null;
      if (missing != null) {
        return "no quorum: " + missing;
      }
    }
    return null;
  }

  /** The quorums of the higher consistency levels. All nodes can lack one at once. */
  @Nullable String ofLevels() {
    for (Keyspace keyspace : keyspaces) {
      String missing =
          switch (keyspace.consistency()) {
            case EVENTUAL -> null;
            case TRANSACTIONAL, LINEARIZABLE ->
                keyspace.isStrict() ? missingOwners(keyspace) : missingNodes(keyspace);
          };
      if (missing != null) {
        return "cannot serve some " + keyspace.consistency().word() + " keys: " + missing;
      }
    }
    return null;
  }

  private @Nullable String missingNodes(Keyspace keyspace) {
    for (int partition = 0; partition < ownership.partitions(); partition++) {
      Owners owners = ownership.of(partition, keyspace.n());
      QuorumPolicy quorums = keyspace.quorums(owners.copies());
      int needed = Math.max(quorums.r(), quorums.w());
      List<NodeName> candidates = owners.preferenceList();
      int reached = 0;
      for (int i = 0; i < candidates.size() && reached < needed; i++) {
        reached += isReachable.test(candidates.get(i)) ? 1 : 0;
      }
      if (reached < needed) {
        return nameOf(keyspace) + " needs " + needed + " nodes and this node reaches " + reached;
      }
    }
    return null;
  }

  private @Nullable String missingOwners(Keyspace keyspace) {
    long lacking =
        IntStream.range(0, ownership.partitions()).filter(p -> lacksMajority(keyspace, p)).count();
    return lacking == 0
        ? null
        : nameOf(keyspace)
            + " lacks a majority of owners in "
            + lacking
            + " of "
            + ownership.partitions()
            + " partitions";
  }

  private boolean lacksMajority(Keyspace keyspace, int partition) {
    Owners owners = ownership.of(partition, keyspace.n());
    int needed =
        keyspace.quorums(keyspace.isLinearizable() ? keyspace.n() : owners.copies()).lock().size();
    int abstaining = owners.ownPlace() >= 0 && !hasVote.test(partition) ? 1 : 0;
    return owners.committed().stream().filter(isReachable).count() - abstaining < needed;
  }

  private static boolean isDefault(Keyspace keyspace) {
    return keyspace.path().equals("keyspaces.default");
  }

  private static String nameOf(Keyspace keyspace) {
    return isDefault(keyspace) ? "the default keyspace" : "keyspace '" + keyspace.name() + "'";
  }
}
