package io.cartwheel.cluster.node;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.membership.MemberRing;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.MembershipPorts;
import io.cartwheel.cluster.membership.MembershipRole;
import io.cartwheel.cluster.membership.MembershipSettings;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.gossip.LeftRingException;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.site.SiteView;
import io.cartwheel.cluster.version.HybridClock;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assembles what a node knows of itself and of its cluster. */
public final class ControlPlane {
  public final NodeSettings settings;
  public final NodePorts ports;
  public final MetricRegistry metrics;
  public final HybridClock clock;
  public final PresentLimits limits;
  public final Restore restore;
  public final Member self;
  public final Membership membership;
  public final SiteView siteView;
  public final Ring ring;

  /**
   * @param store keeps the node's identity, ring and cluster version
   * @param system is assembled later, and not asked before the node starts
   * @throws LeftRingException if the stored ring has no place for the node any more
   */
  public ControlPlane(
      NodeContext context,
      MembershipRole role,
      NodeStore store,
      BooleanSupplier isDiskLow,
      Supplier<SystemDatabase> system) {
    this.settings = context.settings();
    this.ports = context.ports();
    this.metrics = context.metrics();
    this.limits = new PresentLimits(settings);
    this.clock = HybridClock.unset(ports.clock());
    VersionStore versions = new VersionStore(store, ports.build());
    this.restore =
        new Restore(
            settings.restore(), settings.limits().tombstoneGraceMillis(), store, clock.expiry());
    this.self = self(store, restore);
    this.membership =
        membership(
            role,
            store,
            new MembershipPorts(
                ports.clock(),
                clock,
                isDiskLow,
                ports.io(),
                versions,
                reason -> ports.io().execute(() -> context.onBroken().accept(reason))));
    FormerSeat former = membership.formerSeat();
    if (former != null) {
      throw new LeftRingException(former);
    }
    store.raiseFormat();
    versions.claim();
    metrics.register(NodeMetrics.CLOCK_AHEAD, (Gauge<Long>) this::clockAheadMillis);
    metrics.register(
        NodeMetrics.CLOCKS_WRONG,
        (Gauge<Integer>) () -> membership.heartbeats().clocks().wrong().size());
    metrics.register(
        NodeMetrics.CLOCK_WRONG,
        (Gauge<Integer>)
            () -> membership.heartbeats().clocks().wrong().contains(self.name()) ? 1 : 0);
    metrics.register(
        NodeMetrics.CLOCK_CONFIRMED, (Gauge<Integer>) () -> clock.expiry().isConfirmed() ? 1 : 0);
    metrics.register(
        NodeMetrics.SETTINGS_DIFFERING,
        (Gauge<Integer>) () -> membership.memberSettings().differing().size());
    metrics.register(
        NodeMetrics.GATEWAYS,
        (Gauge<Integer>) () -> membership.leases().granted().holders().size());
    this.siteView =
        new SiteView(
            () -> system.get().contents(),
            () -> membership.gate().identity().id(),
            () -> membership.view().keyspaces(),
            settings.partitions(),
            ports.clock());
    this.ring = new MemberRing(self.name(), membership, siteView);
  }

  /**
   * Whether any member, this node among them, holds rows of a partition for others. While the
   * keyspaces change, former owners do so before they have made hints.
   */
  public IntPredicate isAnyHandingOn(HeldForOthers own) {
    return partition ->
        own.isHandingOn(partition)
            || membership.view().keyspaceChange().isUnderWay()
            || membership.liveness().isAnyPeerHandingOn(partition);
  }

  /** Whether a purge in a partition must wait, because some node may still bring old rows. */
  public IntPredicate mayBringOldRows(HeldForOthers own) {
    return isAnyHandingOn(own)
        .or(partition -> membership.leases().granted().silentHolder().isPresent());
  }

  /** Why this node serves no request, in one line, or null. */
  @Nullable String refusal() {
    String reason = membership.view().notReadyReason();
    return reason != null ? reason : membership.leases().refusal();
  }

  public List<NodeName> memberNames() {
    MembershipView view = membership.view();
    return view.table() == null ? List.of() : view.members().stream().map(Member::name).toList();
  }

  private long clockAheadMillis() {
    Long ahead = membership.heartbeats().clocks().aheadMillis(self.name());
    return ahead == null ? 0 : ahead;
  }

  private Member self(NodeStore store, Restore restore) {
    NodeSettings.Self told = settings.self();
    restore.claim(
        new DirectoryOwner(settings.clusterName(), told.name()), ports.random()::nextLong);
    return new Member(
        told.name(),
        restore.dataId(store.dataId()) ^ store.idSalt(),
        told.peerAnnounce(),
        told.respAnnounce(),
        told.clusterAnnounce(),
        told.rack(),
        told.weight(),
        told.tlsAnnounce());
  }

  private Membership membership(MembershipRole role, NodeStore store, MembershipPorts machine) {
    int partitions = settings.partitions();
    return new Membership(
        role,
        new MembershipSettings(
            settings.peering().seeds(),
            settings.peering().autoJoins(),
            partitions,
            settings.keyspaces(),
            settings.timeouts().heartbeatInterval(),
            settings.timeouts().heartbeatTimeout(),
            settings.limits().clockToleranceMillis(),
            settings.timeouts().clockStepDelay(),
            settings.shared(),
            settings.self().machine()),
        self,
        store,
        restore,
        ports.control(),
        machine);
  }
}
