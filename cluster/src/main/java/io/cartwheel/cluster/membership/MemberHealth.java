package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.PeerHealth;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** The shards' view of the failure detector, the heartbeats and the gateways' leases. */
@NullMarked
final class MemberHealth implements PeerHealth {
  private final NodeName self;
  private final Membership membership;
  private final Predicate<NodeName> isGone;

  MemberHealth(NodeName self, Membership membership, Predicate<NodeName> isGone) {
    this.self = self;
    this.membership = membership;
    this.isGone = isGone;
  }

  @Override
  public boolean isReachable(NodeName node) {
    return node.equals(self) || membership.view().reachable().contains(node);
  }

  @Override
  public boolean isAboutToBeReachable(NodeName peer) {
    return membership.liveness().isHeardAgain(peer);
  }

  @Override
  public SortedSet<NodeName> reachable() {
    return membership.view().reachable().inOrder();
  }

  @Override
  public long metNanos() {
    return membership.view().metNanos();
  }

  @Override
  public boolean isWhole() {
    return membership.view().isWhole();
  }

  @Override
  public boolean isHealthy() {
    MembershipView view = membership.view();
    if (view.isWhole()) {
      return true;
    }
    List<NodeName> missing =
        view.members().stream()
            .map(Member::name)
            .filter(name -> !name.equals(self) && !view.reachable().contains(name))
            .toList();
    int remaining = view.members().size() - 1;
    return missing.size() == 1
        && membership.heartbeats().reports().wasLastSeenDrained(missing.get(0))
        && view.keyspaces().all().stream()
            .allMatch(it -> it.n() > 1 && Math.max(it.r(), it.w()) <= remaining);
  }

  @Override
  public long silentNanos(NodeName peer) {
    return membership.liveness().silentNanos(peer);
  }

  @Override
  public boolean isInMutualContact(NodeName peer) {
    return membership.liveness().isInMutualContact(peer);
  }

  @Override
  public boolean isSlow(NodeName member) {
    return membership.liveness().isSlow(member);
  }

  @Override
  public boolean isOverdue(NodeName node) {
    return !node.equals(self) && membership.liveness().isOverdue(node);
  }

  @Override
  public boolean isCold(NodeName member) {
    return membership.liveness().hasJustReturned(member) && isRecovering(member);
  }

  @Override
  public boolean hasReturnedWithoutData(NodeName member) {
    return membership.liveness().hasReturnedWithoutData(member);
  }

  @Override
  public boolean isHintedBesides(NodeName owner, int partition) {
    Predicate<NodeName> holdsHints =
        node -> !node.equals(owner) && membership.liveness().holdsHints(node, partition);
    return holdsHints.test(self) || reachable().stream().anyMatch(holdsHints);
  }

  @Override
  public boolean isDeaf(NodeName peer) {
    return membership.liveness().isDeaf(peer);
  }

  @Override
  public boolean mayBePaused(NodeName member) {
    return membership.liveness().mayBePaused(member) && !isGone.test(member);
  }

  @Override
  public boolean isReachedByMembers(NodeName member) {
    return membership.liveness().isReachedByMembers(member);
  }

  @Override
  public SortedSet<NodeName> gateways() {
    return membership.view().gateways().inOrder();
  }

  @Override
  public boolean hasLease(NodeName node) {
    return membership.leases().granted().holders().stream()
        .anyMatch(one -> one.name().equals(node));
  }

  @Override
  public boolean isInSync(NodeName node) {
    return membership.heartbeats().isInSync(node);
  }

  @Override
  public boolean isRecovering(NodeName node) {
    // A new process can answer before the control loop has noted its connection.
    return !isReachable(node) || !membership.heartbeats().hasBeenInSync(node);
  }

  @Override
  public long spareBytes(NodeName node) {
    return membership.heartbeats().spareBytesOf(node);
  }

  @Override
  public boolean isDiskLow(NodeName node) {
    return membership.heartbeats().isDiskLow(node);
  }

  @Override
  public boolean isStalled(NodeName node) {
    return membership.heartbeats().isStalled(node);
  }

  @Override
  public boolean hasFullHints(NodeName node) {
    return membership.heartbeats().hasFullHints(node);
  }

  @Override
  public boolean hasFetched(NodeName owner, int partition) {
    return membership.heartbeats().hasFetched(owner, partition);
  }

  @Override
  public boolean isStopping(NodeName node) {
    return membership.heartbeats().reports().isStopping(node) || isDrained(node);
  }

  @Override
  public boolean isDrained(NodeName node) {
    return membership.heartbeats().isDrained(node);
  }

  @Override
  public boolean hasHungUp(NodeName peer) {
    return membership.liveness().hasHungUp(peer);
  }
}
