package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.ring.NodeName;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The members that a gateway reaches, but that are cut off from most others. Such a member would
 * accept requests and then fail them, so the gateway counts it as down while it has a better one.
 * On the control loop.
 */
@NullMarked
final class MinorityMembers {
  /** Those whose notice has come since their last heartbeat. */
  private final Set<NodeName> announced = new TreeSet<>();

  private final Set<NodeName> inMinority = new TreeSet<>();

  /** Whether the member with this view has to send a notice before each heartbeat to a gateway. */
  static boolean isInMinority(MembershipView view) {
    return 2 * (view.reachable().inOrder().size() + 1) <= view.members().size();
  }

  void onNotice(NodeName member) {
    announced.add(member);
  }

  /** Returns whether the member is to be avoided until its next heartbeat. */
  boolean onHeartbeat(NodeName member, MembershipView view) {
    if (!announced.remove(member)) {
      inMinority.remove(member);
      return false;
    }
    inMinority.add(member);
    return view.isOutside() && !inMinority.containsAll(view.reachable().inOrder());
  }
}
