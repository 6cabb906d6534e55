package io.cartwheel.cluster.node.member;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.admin.Backlog;
import io.cartwheel.cluster.node.admin.ClusterBacklogs;
import io.cartwheel.cluster.node.admin.MemberFaults;
import io.cartwheel.cluster.node.admin.MemberFaults.Need;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.node.admin.WaitingWork;
import io.cartwheel.cluster.reap.ExpiryShard;
import io.cartwheel.cluster.reap.ReapMetrics;
import io.cartwheel.cluster.reap.ReapShard;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.state.Condition;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lists a member's background work that by design cannot do without a certain member or site, and
 * finds out on whom each kind depends. On the control loop, and only once there is a partition
 * table.
 */
final class MemberBacklogs {
  private final ControlPlane control;
  private final Ring ring;
  private final Membership membership;
  private final ClusterBacklogs cluster;
  private final MemberFaults faults;
  private final MaintenanceServices maintenance;
  private final @Nullable SiteAdmin sites;
  private final RefillWatch refill;
  private final Counter purged;
  private final Counter delivered;
  private final Counter withoutVote;

  MemberBacklogs(
      ControlPlane control,
      ClusterBacklogs cluster,
      MaintenanceServices maintenance,
      @Nullable SiteAdmin sites,
      RefillWatch refill) {
    this.control = control;
    this.ring = control.ring;
    this.membership = control.membership;
    this.cluster = cluster;
    this.faults = cluster.faults();
    this.maintenance = maintenance;
    this.sites = sites;
    this.refill = refill;
    this.purged = control.metrics.counter(ReapMetrics.REAPED);
    this.delivered = control.metrics.counter(HintBudget.DELIVERED);
    this.withoutVote = control.metrics.counter(NodeMetrics.WITHOUT_VOTE);
  }

  void addTo(WaitingWork waiting) {
    waiting.watch(Condition.PURGE_WAITING, "purge deleted data", this::purge);
    waiting.watch(Condition.HINTS_WAITING, "deliver hints", this::hints);
    waiting.watch(Condition.REPAIR_WAITING, "catch up", this::repair);
    waiting.watch(Condition.SITES_WAITING, "finish the change of sites or homes", this::siteChange);
  }

  /** Tombstones and expired collections go only while no member can bring an older row. */
  private Backlog purge() {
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
    List<NodeName> holders = members.stream().filter(cluster::holdsHints).toList();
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

  private void addSitesOfPurge(Backlog backlog) {
    for (String site : ring.sites().unsettledSites(control.settings.partitions())) {
      backlog.blockers().put("site " + site, "has a node that is unreachable or behind");
    }
  }

  private Backlog hints() {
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
  private Backlog repair() {
    RepairView repair = maintenance.antiEntropy;
    long left = repair.notCurrent() + withoutVote.getCount();
    if ((left == 0 && refill.outstanding() == null) || ring.health().isImpaired(ring.self())) {
      return new Backlog(0);
    }
    List<RepairView.OfPeer> peers = repair.peers();
    long rows = peers.stream().mapToLong(p -> p.sync().rowsTaken() + p.sync().rowsGiven()).sum();
    Backlog backlog = new Backlog(Objects.hash(left, rows, cluster.fetchedBytes(), unscanned()));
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

  /** A site joins or leaves, and a home moves, only once the sites have each other's writes. */
  private Backlog siteChange() {
    SiteAdmin.Status status = sites == null ? null : sites.status();
    if (status == null) {
      return new Backlog(0);
    }
    long left = status.links().stream().mapToLong(link -> link.toSend() + link.toReceive()).sum();
    Backlog backlog = new Backlog(Objects.hash(left, cluster.fetchedBytes()));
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

  private long unscanned() {
    return control.memberNames().stream().mapToLong(membership.heartbeats()::unscannedOf).sum();
  }
}
