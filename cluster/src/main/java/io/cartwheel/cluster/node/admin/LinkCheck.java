package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.QuorumPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the gateways and members that lack a link, and would lose a quorum if a member stopped.
 * Pure.
 *
 * <p>Only owners count. An owner behind a broken link has not failed, so no fallback has its rows.
 *
 * @param reports by member, the members and gateways that it reaches. A member without a report is
 *     taken to reach everybody
 */
@NullMarked
record LinkCheck(
    Ownership ownership, List<Keyspace> keyspaces, SortedMap<NodeName, Set<NodeName>> reports) {
  /** Hundreds of gateways can lack the same link. */
  private static final int MAX_NAMES = 10;

  /** One line for each set of missing links that makes the stop unsafe. */
  List<String> obstacles(NodeName stopped, Collection<NodeName> members) {
    // Nobody reports a dead node.
    Set<NodeName> live = new TreeSet<>();
    reports.values().forEach(live::addAll);
    live.remove(stopped);
    Map<Set<NodeName>, List<String>> byMissing = new LinkedHashMap<>();
    for (NodeName node : live) {
      byMissing
          .computeIfAbsent(missingAt(node), missing -> new ArrayList<>())
          .add(members.contains(node) ? node.value() : "gateway " + node);
    }
    List<String> obstacles = new ArrayList<>();
    byMissing.forEach((missing, nodes) -> {
      if (!missing.isEmpty() && takesQuorum(stopped, missing)) {
        obstacles.add(
            "%s would lose a quorum, having no link to %s"
                .formatted(listed(nodes), listed(missing)));
      }
    });
    return obstacles;
  }

  private Set<NodeName> missingAt(NodeName node) {
    Set<NodeName> missing = new TreeSet<>();
    reports.forEach((member, reached) -> {
      if (!member.equals(node) && !reached.contains(node)) {
        missing.add(member);
      }
    });
    return missing;
  }

  private boolean takesQuorum(NodeName stopped, Set<NodeName> missing) {
    for (Keyspace keyspace : keyspaces) {
      for (int partition = 0; partition < ownership.partitions(); partition++) {
        Owners owners = ownership.of(partition, keyspace.n());
        List<NodeName> linked =
            owners.committed().stream().filter(owner -> !missing.contains(owner)).toList();
        QuorumPolicy quorums = keyspace.quorums(owners.copies());
        boolean hasNoSpare = linked.size() == quorums.r() || linked.size() == quorums.w();
        if (linked.size() < owners.copies() && linked.contains(stopped) && hasNoSpare) {
          return true;
        }
      }
    }
    return false;
  }

  private static String listed(Collection<?> names) {
    String first =
        names.stream().limit(MAX_NAMES).map(Object::toString).collect(Collectors.joining(", "));
    return names.size() > MAX_NAMES
        ? first + " and " + (names.size() - MAX_NAMES) + " more"
        : first;
  }
}
