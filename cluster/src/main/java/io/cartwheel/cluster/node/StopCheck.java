package io.cartwheel.cluster.node;

import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether the cluster can do without one node for a while, by the members' last heartbeats. */
final class StopCheck {
  private StopCheck() {}

  /** As {@link DrainAdmin#obstaclesToStopping}; from any thread. */
  static List<String> obstacles(NodeName stopped, Ring ring, Membership membership) {
    MembershipView view = membership.view();
    Ownership ownership = ring.ownership();
    List<NodeName> members = view.members().stream().map(Member::name).toList();
    List<String> obstacles = new ArrayList<>();
    if (ownership == null || !members.contains(stopped)) {
      return obstacles;
    }
    for (NodeName member : members) {
      String trouble = member.equals(stopped) ? null : troubleOf(member, ring, membership);
      if (trouble != null) {
        obstacles.add(member + " " + trouble);
      }
    }
    if (view.keyspaceChange().isUnderWay()) {
      obstacles.add("the keyspaces are changing");
    }
    if (ownership.all().anyMatch(owners -> !owners.committed().equals(owners.wanted()))) {
      obstacles.add("partitions are moving");
    }
    for (Keyspace keyspace : ring.keyspaces().all()) {
      int copies = Math.min(keyspace.n(), members.size());
      int needed = Math.min(copies, Math.max(keyspace.r(), keyspace.w()));
      if (copies == 1 && ownership.all().anyMatch(owners -> owners.first().equals(stopped))) {
        obstacles.add("keyspace " + keyspace.name() + " has no second copy");
      } else if (needed == members.size()) {
        obstacles.add("the quorums of keyspace " + keyspace.name() + " need every node");
      }
    }
    return obstacles;
  }

  private static @Nullable String troubleOf(NodeName member, Ring ring, Membership membership) {
    int unscanned = membership.heartbeats().unscannedOf(member);
    if (!ring.health().isReachable(member)) {
      return "is unreachable";
    } else if (unscanned > 0) {
      return "is still catching up, with " + unscanned + " partitions to scan";
    } else if (ring.health().isStopping(member)) {
      return "is drained or stopping";
    } else if (ring.health().isDiskLow(member)) {
      return "is low on disk space";
    } else if (ring.health().isStalled(member)) {
      return "has a storage engine that accepts no writes";
    }
    return membership.heartbeats().isInSync(member) ? null : "is still catching up";
  }
}
