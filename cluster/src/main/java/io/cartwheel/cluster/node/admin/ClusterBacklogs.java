package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.message.Control.KeyspaceReport;
import io.cartwheel.cluster.node.admin.MemberFaults.Need;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.OwnershipTransfer;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.shard.Ring;
import java.util.List;
import java.util.Objects;

/**
 * Finds out on whom the changes of the whole cluster depend: of members, of keyspaces and of the
 * version. On the control loop, and only once there is a partition table.
 *
 * @param held by this node
 */
public record ClusterBacklogs(
    Ring ring,
    Membership membership,
    HeldForOthers held,
    UpgradeAdmin upgradeAdmin,
    MemberFaults faults) {
  /** A move needs its giver and its taker, and a leaving member must deliver all its hints. */
  Backlog moves() {
    long left = membership.progress().left();
    if (left > 0 && ring.keyspaceChange().isJoint()) {
      // No partition moves under joint quorums.
      return keyspaceChange();
    }
    Backlog backlog = new Backlog(Objects.hash(left, fetchedBytes()));
    PartitionTable table = ring.requireTable();
    boolean isMoving = false;
    for (int partition = 0; partition < table.partitions(); partition++) {
      isMoving |= addMove(backlog, table.entry(partition));
    }
    for (MemberState seat : membership.view().seats()) {
      if (!isMoving && seat.status() == MemberState.Status.LEAVING) {
        faults.await(backlog, seat.name(), Need.ANSWERS);
        if (ring.health().isReachable(seat.name()) && holdsHints(seat.name())) {
          ring.members().forEach(member -> faults.require(backlog, member, Need.SPACE));
        }
      }
    }
    return backlog;
  }

  /** Returns whether the partition has a step to make. */
  private boolean addMove(Backlog backlog, PartitionTable.Entry entry) {
    OwnershipTransfer step = OwnershipTransfer.due(entry, ring.keyspaces()::hasCopies);
    NodeName maker = step == null ? null : step.maker(entry, ring::isGone);
    if (step == null || maker == null) {
      return false;
    }
    faults.await(backlog, maker, Need.ANSWERS);
    if (step.taker() != null && maker.equals(step.giver())) {
      faults.await(backlog, step.taker(), Need.SPACE);
    }
    return true;
  }

  /** A faulty member can have finished a step, and yet hold up the others' hints and exchanges. */
  Backlog keyspaceChange() {
    KeyspaceChange change = ring.keyspaceChange();
    if (!change.isUnderWay()) {
      return new Backlog(0);
    }
    List<NodeName> members = ring.members();
    long left =
        members.stream()
            .map(membership.keyspaces()::reportOf)
            .filter(Objects::nonNull)
            .mapToLong(KeyspaceReport::partitionsLeft)
            .sum();
    Backlog backlog =
        new Backlog(Objects.hash(change.id(), change.step().word(), left, fetchedBytes()));
    members.stream()
        .filter(member -> !change.isForced() || ring.health().isReachable(member))
        .forEach(member -> faults.require(backlog, member, Need.SPACE));
    membership.keyspaces().awaited().forEach(member -> faults.await(backlog, member, Need.SPACE));
    return backlog;
  }

  /** A cluster version becomes active once every member has stored it. */
  Backlog upgrade() {
    Backlog backlog = new Backlog(upgradeAdmin.active());
    UpgradeAdmin.Status status = upgradeAdmin.status();
    if (status.state() == UpgradeAdmin.State.FINALIZING) {
      status.awaited().forEach(member -> faults.await(backlog, member, Need.ANSWERS));
    }
    return backlog;
  }

  /** How much all members have fetched. */
  public long fetchedBytes() {
    return ring.members().stream()
        .mapToLong(member -> membership.heartbeats().intakeOf(member).bytes())
        .sum();
  }

  public boolean holdsHints(NodeName member) {
    return member.equals(ring.self())
        ? held.handingOn().length > 0
        : membership.heartbeats().reports().isHandingOnAny(member);
  }
}
