package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Whether the cluster can do without one node for a while, by the members' last heartbeats and
 * their links. Safe for use by all threads.
 */
public record StopCheck(
    Ring ring, Membership membership, BooleanSupplier isFilled, Inspector inspector) {
  /** As {@link DrainAdmin#checkStop}. */
  public void check(NodeName stopped, Consumer<List<String>> done) {
    Ownership ownership = ring.ownership();
    List<NodeName> members = members();
    if (ownership == null || !members.contains(stopped)) {
      done.accept(obstacles(stopped));
      return;
    }
    List<NodeName> asked = members.stream().filter(ring.health()::isReachable).toList();
    inspector.links(
        asked,
        reports -> {
          List<String> obstacles = new ArrayList<>(obstacles(stopped));
          for (NodeName member : asked) {
            if (!reports.containsKey(member)
                && !member.equals(stopped)
                && ring.health().isReachable(member)) {
              obstacles.add(member + " does not answer");
            }
          }
          obstacles.addAll(
              new LinkCheck(ownership, ring.keyspaces().all(), reports)
                  .obstacles(stopped, members));
          done.accept(obstacles);
        });
  }

  private List<NodeName> members() {
    return membership.view().members().stream().map(Member::name).toList();
  }

  /** As {@link DrainAdmin#obstaclesToStopping}. */
  public List<String> obstacles(NodeName stopped) {
    MembershipView view = membership.view();
    Ownership ownership = ring.ownership();
    List<NodeName> members = members();
    List<String> obstacles = new ArrayList<>();
    if (ownership == null) {
      // The other seeds cannot form the ring without this node.
      return membership.mayBeFounder() ? List.of("the ring has not formed") : obstacles;
    } else if (!members.contains(stopped)) {
      return obstacles;
    }
    if (stopped.equals(ring.self()) && membership.hasMetFounder() && !isFilled.getAsBoolean()) {
      obstacles.add("the new cluster has not finished its first sync");
    }
    for (NodeName member : members) {
      String trouble = member.equals(stopped) ? null : troubleOf(member);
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

  private @Nullable String troubleOf(NodeName member) {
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
