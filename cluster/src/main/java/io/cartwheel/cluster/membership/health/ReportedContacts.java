package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What a gateway knows of the links between the members. Its own links say little about those: it
 * can reach a member that has lost its peers, and miss one that is in good health. On the control
 * loop, unless a method says otherwise.
 */
@NullMarked
public final class ReportedContacts implements MemberContacts {
  /** By member: the notice that has come since its last heartbeat. */
  private final Map<NodeName, List<NodeName>> announced = new TreeMap<>();

  /** By member: the peers that it missed at its last heartbeat. Replaced, never changed. */
  private volatile Map<NodeName, List<NodeName>> missed = Map.of();

  @Override
  public void onNotice(NodeName member, List<NodeName> peers) {
    announced.put(member, peers);
  }

  @Override
  public void onHeartbeat(NodeName member) {
    List<NodeName> peers = Objects.requireNonNullElse(announced.remove(member), List.of());
    if (!peers.equals(missedBy(member))) {
      Map<NodeName, List<NodeName>> next = new TreeMap<>(missed);
      next.put(member, peers);
      missed = next;
    }
  }

  /**
   * A member that is cut off from most others would accept requests and then fail them, so the
   * gateway counts it as down while it has a better one.
   */
  @Override
  public boolean isAvoided(NodeName member, MembershipView view) {
    return isInMinority(member, view)
        && !view.reachable().inOrder().stream().allMatch(other -> isInMinority(other, view));
  }

  @Override
  public boolean isReachedByOthers(NodeName member, MembershipView view) {
    Set<NodeName> others = view.reachable().inOrder();
    return view.hasMember(member)
        && !others.isEmpty()
        && others.stream().noneMatch(other -> missedBy(other).contains(member));
  }

  /**
   * Exactly half is too few for a quorum. A member does not send its own clients away then, because
   * the other half is no better off; a gateway sees both sides, and can tell.
   */
  private boolean isInMinority(NodeName member, MembershipView view) {
    return 2 * missedBy(member).size() >= view.members().size();
  }

  private List<NodeName> missedBy(NodeName member) {
    return missed.getOrDefault(member, List.of());
  }
}
