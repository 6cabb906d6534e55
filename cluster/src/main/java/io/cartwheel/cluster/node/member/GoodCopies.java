package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.RowRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Whether other owners have the rows that this node has lost. Pure.
 *
 * @param owners the other owners of those rows
 * @param obstacle why some rows have no good copy; null if all may have one
 */
record GoodCopies(Set<NodeName> owners, @Nullable String obstacle) {
  /**
   * @param lostByPeers an owner that is not among them is taken to have lost nothing
   */
  static GoodCopies of(
      List<RowRange> lost,
      Ownership ownership,
      Keyspaces keyspaces,
      Map<NodeName, List<RowRange>> lostByPeers) {
    Set<NodeName> all = new TreeSet<>();
    int partitions = ownership.partitions();
    for (int partition :
        lost.stream().flatMapToInt(range -> range.partitions(partitions)).distinct().toArray()) {
      for (Keyspace keyspace : keyspaces.all()) {
        Owners owners = ownership.of(partition, keyspace.n());
        if (owners.ownPlace() < 0) {
          continue;
        }
        List<NodeName> others = owners.selfFirst().subList(1, owners.copies());
        all.addAll(others);
        List<RowRange> lostByAll =
            RowRange.intersect(lost, List.of(RowRange.ofPartition(partition, partitions)));
        for (NodeName other : others) {
          lostByAll = RowRange.intersect(lostByAll, lostByPeers.getOrDefault(other, List.of()));
        }
        // A cache may lose any key.
        if (!lostByAll.isEmpty() && !keyspace.isCache()) {
          return new GoodCopies(all, describe(keyspace, partition, others));
        }
      }
    }
    return new GoodCopies(all, null);
  }

  private static String describe(Keyspace keyspace, int partition, List<NodeName> others) {
    return others.isEmpty()
        ? "keyspace %s has no second copy of partition %d".formatted(keyspace.name(), partition)
        : "the other owners of partition %d, %s, have lost the same rows"
            .formatted(partition, others);
  }
}
