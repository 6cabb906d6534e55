package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;

/**
 * What a node knows of the links between the members, beyond its own. On the control loop, unless a
 * method says otherwise.
 */
public interface MemberContacts {
  /** A member goes by its own links. */
  MemberContacts NONE =
      new MemberContacts() {
        @Override
        public void onNotice(NodeName member, List<NodeName> peers) {}

        @Override
        public void onHeartbeat(NodeName member) {}

        @Override
        public boolean isAvoided(NodeName member, MembershipView view) {
          return false;
        }

        @Override
        public boolean isReachedByOthers(NodeName member, MembershipView view) {
          return false;
        }
      };

  /** The peers that a member with this view names before each heartbeat to a gateway. */
  static List<NodeName> missingIn(MembershipView view, NodeName self) {
    return view.members().stream()
        .map(Member::name)
        .filter(name -> !name.equals(self) && !view.reachable().contains(name))
        .toList();
  }

  /** A member names the peers that it misses, ahead of its next heartbeat. */
  void onNotice(NodeName member, List<NodeName> peers);

  void onHeartbeat(NodeName member);

  /** Whether the member counts as down although its link works. */
  boolean isAvoided(NodeName member, MembershipView view);

  /** Whether all members that this node reaches are in contact with that one; from any thread. */
  boolean isReachedByOthers(NodeName member, MembershipView view);
}
