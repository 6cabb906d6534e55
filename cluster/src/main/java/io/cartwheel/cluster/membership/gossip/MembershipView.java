package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of its cluster at one moment. Immutable.
 *
 * @param seats of all nodes that are known, in order of their names
 * @param members in order of their names
 * @param lasting those of them that are not leaving
 * @param table null while there is none
 * @param digest of seats and table
 * @param notReadyReason why there is none, or why it is not used yet, in one line; or null
 * @param reachable the peers that can be reached; this node is not among them
 * @param metNanos as {@link io.cartwheel.cluster.shard.PeerHealth#metNanos}
 * @param isWhole whether every member can be reached
 * @param keyspaces in effect at this node, by that change
 * @param gateways those that hold a lease from this member, and can be reached
 * @param waiting as {@link io.cartwheel.cluster.node.admin.RingAdmin#waitingSeats}
 */
public record MembershipView(
    List<MemberState> seats,
    List<Member> members,
    List<Member> lasting,
    @Nullable PartitionTable table,
    RingDigest digest,
    @Nullable String notReadyReason,
    NodeNames reachable,
    long metNanos,
    boolean isWhole,
    KeyspaceChange keyspaceChange,
    Keyspaces keyspaces,
    NodeNames gateways,
    List<MemberState> waiting) {

  public Set<NodeName> memberNames() {
    return members.stream().map(Member::name).collect(Collectors.toSet());
  }

  /** Whether there is a ring, and the node is a member of it. */
  public boolean hasMember(NodeName node) {
    return table != null
        && (reachable.contains(node) || members.stream().anyMatch(one -> one.name().equals(node)));
  }

  /** Whether no other node that is to stay and can be reached comes before this one. */
  public boolean isFirst(NodeName self) {
    for (Member member : lasting) {
      if (member.name().equals(self)) {
        return true;
      }
      if (reachable.contains(member.name())) {
        return false;
      }
    }
    return false;
  }

  /** Nodes that left, were removed, or wait to join, perhaps under the name of a removed one. */
  public Set<NodeName> gone() {
    return seats.stream()
        .filter(seat -> !seat.isMember())
        .map(MemberState::name)
        .collect(Collectors.toSet());
  }
}
