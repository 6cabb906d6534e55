package io.cartwheel.cluster.node;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.message.Control.KeyspaceReport;
import io.cartwheel.cluster.node.MemberFaults.Need;
import io.cartwheel.cluster.reap.ExpiryShard;
import io.cartwheel.cluster.reap.ReapMetrics;
import io.cartwheel.cluster.reap.ReapShard;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.OwnershipTransfer;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.site.SiteAdmin;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lists the background work that by design cannot do without a certain member or site, and finds
 * out on whom each kind depends. On the control loop, and only once there is a partition table.
 */
@NullMarked
final class Backlogs {
  private final ControlPlane control;
  private final Ring ring;
  private final Membership membership;
  private final MaintenanceServices maintenance;
  private final @Nullable SiteAdmin sites;
  private final UpgradeAdmin upgrade;
  private final RefillWatch refill;
  private final Counter purged;
  private final Counter delivered;
  private final Counter withoutVote;
  final MemberFaults faults;

  Backlogs(
      ControlPlane control,
      NodeServices services,
      UpgradeAdmin upgrade,
      RefillWatch refill,
      MetricRegistry metrics) {
    this.control = control;
    this.ring = control.ring;
    this.membership = control.membership;
    this.maintenance = services.maintenance;
    this.sites = services.sites == null ? null : services.sites.admin();
    this.upgrade = upgrade;
    this.refill = refill;
    this.purged = metrics.counter(ReapMetrics.REAPED);
    this.delivered = metrics.counter(HintBudget.DELIVERED);
    this.withoutVote = metrics.counter(NodeMetrics.WITHOUT_VOTE);
    // A purge begins at most once per floor, and then needs another floor without a loss.
    this.faults =
        new MemberFaults(
            ring, control.ports.clock(), 2 * control.settings.repair().reapFloorMillis());
  }

  /** Tombstones and expired collections go only while no member can bring an older row. */
  Backlog purge() {
    Backlog backlog = new Backlog(purged.getCount());
    boolean hasTombstones = maintenance.reapers.stream().anyMatch(ReapShard::hasDueTombstones);
    if (hasTombstones || maintenance.expiries.stream().anyMatch(ExpiryShard::awaitsMembers)) {
      control.memberNames().forEach(member -> faults.require(backlog, member, Need.ANSWERS));
    }
    if (hasTombstones) {
      addMembersOfPurge(backlog);
      addSitesOfPurge(backlog);
    }
    return backlog;
  }

  private void addMembersOfPurge(Backlog backlog) {
    List<NodeName> members = control.memberNames();
    List<NodeName> holders = members.stream().filter(this::holdsHints).toList();
    boolean isRingChanging = membership.progress().left() > 0 || ring.keyspaceChange().isUnderWay();
    for (NodeName member : members) {
      if (faults.isFlapping(member)) {
        backlog.blockers().put(member.value(), MemberFaults.FLAPPING);
      } else if (maintenance.reapers.stream().anyMatch(shard -> shard.isUnconfirmedBy(member))) {
        backlog.partners().put(member.value(), "confirms no tombstones");
      }
      // A full disk confirms tombstones, but holds up the hints and changes that must end first.
      if (!holders.isEmpty() || isRingChanging) {
        faults.require(backlog, member, Need.SPACE);
      }
    }
    // Moves and changes of keyspaces make hints all the time, and have their own warnings.
    if (!isRingChanging) {
      holders.forEach(holder -> backlog.partners().put(holder.value(), "holds undelivered hints"));
    }
  }

  private boolean holdsHints(NodeName member) {
    return member.equals(ring.self())
        ? maintenance.handoff.handingOn().length > 0
        : membership.heartbeats().reports().isHandingOnAny(member);
  }

  private void addSitesOfPurge(Backlog backlog) {
    for (String site : ring.sites().unsettledSites(control.settings.partitions())) {
      backlog.blockers().put("site " + site, "has a node that is unreachable or behind");
    }
  }

  Backlog hints() {
    Backlog backlog = new Backlog(delivered.getCount());
    for (NodeName member : control.memberNames()) {
      if (maintenance.handoff.hintsFor(member).length > 0) {
        faults.await(backlog, member, Need.SPACE);
        if (maintenance.handoff.isPaused()) {
          backlog.blockers().put(member.value(), "delivery is paused");
        }
      }
    }
    return backlog;
  }

  /** A refill, a salvage and a vote need the other owners, and so can a replica that is behind. */
  Backlog repair() {
    RepairView repair = maintenance.antiEntropy;
    long left = repair.notCurrent() + withoutVote.getCount();
    if ((left == 0 && refill.outstanding() == null) || ring.health().isImpaired(ring.self())) {
      return new Backlog(0);
    }
    List<RepairView.OfPeer> peers = repair.peers();
    long rows = peers.stream().mapToLong(p -> p.sync().rowsTaken() + p.sync().rowsGiven()).sum();
    Backlog backlog = new Backlog(Objects.hash(left, rows, fetchedBytes(), unscanned()));
    IntStream.range(0, ring.requireTable().partitions())
        .mapToObj(ring::owners)
        .filter(Owners::isSelfKeeper)
        .flatMap(owners -> owners.committed().stream())
        .distinct()
        .forEach(owner -> faults.require(backlog, owner, Need.ANSWERS));
    for (RepairView.OfPeer peer : peers) {
      if (membership.heartbeats().reports().holdsHintsForUs(peer.name())
          || (peer.sync().due() && ring.health().isReachable(peer.name()))) {
        faults.await(backlog, peer.name(), Need.ANSWERS);
      }
    }
    return backlog;
  }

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
          control.memberNames().forEach(member -> faults.require(backlog, member, Need.SPACE));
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
    List<NodeName> members = control.memberNames();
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
    Backlog backlog = new Backlog(upgrade.active());
    UpgradeAdmin.Status status = upgrade.status();
    if (status.state() == UpgradeAdmin.State.FINALIZING) {
      status.awaited().forEach(member -> faults.await(backlog, member, Need.ANSWERS));
    }
    return backlog;
  }

  /** A site joins or leaves, and a home moves, only once the sites have each other's writes. */
  Backlog siteChange() {
    SiteAdmin.Status status = sites == null ? null : sites.status();
    if (status == null) {
      return new Backlog(0);
    }
    long left = status.links().stream().mapToLong(link -> link.toSend() + link.toReceive()).sum();
    Backlog backlog = new Backlog(Objects.hash(left, fetchedBytes()));
    if (control.siteView.isWaitingToJoin()) {
      // Only the first partition's coordinator may fetch the directory.
      NodeName fetcher = ring.choice().master(ring.owners(0));
      backlog.blockers().put(fetcher.value(), "has reached no site that has added this cluster");
      faults.require(backlog, fetcher, Need.ANSWERS);
    }
    for (SiteAdmin.Link link : status.links()) {
      if (isChanging(status.state())
          || isChanging(link.site().state())
          || status.homes().stream().anyMatch(home -> home.nextSite() != null)) {
        String name = "site " + link.site().name();
        backlog.partners().put(name, "no progress");
        if (link.downReason() != null) {
          backlog.blockers().put(name, "link down");
        }
      }
    }
    return backlog;
  }

  private static boolean isChanging(Site.@Nullable State state) {
    return state == Site.State.JOINING || state == Site.State.LEAVING;
  }

  private long fetchedBytes() {
    return control.memberNames().stream()
        .mapToLong(member -> membership.heartbeats().intakeOf(member).bytes())
        .sum();
  }

  private long unscanned() {
    return control.memberNames().stream().mapToLong(membership.heartbeats()::unscannedOf).sum();
  }
}
