package io.cartwheel.cluster.node;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.membership.MemberRing;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.MembershipPorts;
import io.cartwheel.cluster.membership.MembershipSettings;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.cluster.replica.eviction.CheckpointCaches;
import io.cartwheel.cluster.replica.rows.disk.FreeSpace;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.replica.salvage.SalvageRecovery;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.site.SiteView;
import io.cartwheel.cluster.version.HybridClock;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Claims the data directory, and assembles what a node knows of itself and of its cluster. */
final class ControlPlane {
  final NodeSettings settings;
  final NodePorts ports;
  final HybridClock clock;
  final PresentLimits limits;
  final FreeSpace space;
  final NodeStore store;

  /** What salvages have left to be replaced, as of the start; null for nothing. */
  final @Nullable LostRows lostRows;

  final Restore restore;
  final Member self;
  final Membership membership;
  final SiteView siteView;
  final Ring ring;

  /**
   * @param system is assembled later, and not asked before the node starts
   */
  ControlPlane(
      NodeSettings settings,
      NodePorts ports,
      Supplier<SystemDatabase> system,
      MetricRegistry metrics,
      Consumer<Throwable> onBroken) {
    this.settings = settings;
    this.ports = ports;
    this.limits = new PresentLimits(settings);
    this.clock = HybridClock.unset(ports.clock());
    this.space =
        new FreeSpace(
            ports
                .space()
                .leaving(ports.engine()::compactionRoomBytes, ports.engine().logRoomBytes()),
            ports.engine()::waitingBytes,
            ports.io(),
            ports.control(),
            metrics);
    RollbackRecovery.run(ports.engine(), ports.random()::nextLong);
    SalvageRecovery.run(ports.engine());
    FreshStart.run(ports.engine(), settings);
    this.store = NodeStore.open(ports.engine(), settings.partitions(), ports.random()::nextLong);
    this.lostRows = LostRows.read(store);
    if (lostRows != null && lostRows.hasNoGoodCopy()) {
      throw new StartRefusedException(
          SalvageCheck.withoutGoodCopy(lostRows, "no other owner has a good copy"));
    }
    VersionStore versions = new VersionStore(store, ports.build());
    this.restore =
        new Restore(
            settings.restore(), settings.limits().tombstoneGraceMillis(), store, clock.expiry());
    this.self = self(store, restore);
    this.membership = membership(versions, onBroken);
    store.raiseFormat();
    versions.claim();
    if (restore.isRejoining()) {
      CheckpointCaches.drop(ports.engine(), membership.view().keyspaces());
    }
    long salvages = store.salvages();
    metrics.register(NodeMetrics.SALVAGES, (Gauge<Long>) () -> salvages);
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
  IntPredicate isAnyHandingOn(HeldForOthers own) {
    return partition ->
        own.isHandingOn(partition)
            || membership.view().keyspaceChange().isUnderWay()
            || membership.liveness().isAnyPeerHandingOn(partition);
  }

  /** Whether a purge in a partition must wait, because some node may still bring old rows. */
  IntPredicate mayBringOldRows(HeldForOthers own) {
    return isAnyHandingOn(own)
        .or(partition -> membership.leases().granted().silentHolder().isPresent());
  }

  /** Why this node serves no request, in one line, or null. */
  @Nullable String refusal() {
    String reason = membership.view().notReadyReason();
    return reason != null ? reason : membership.leases().own().refusal();
  }

  List<NodeName> memberNames() {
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

  private Membership membership(VersionStore versions, Consumer<Throwable> onBroken) {
    int partitions = settings.partitions();
    return new Membership(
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
        new MembershipPorts(
            ports.clock(),
            clock,
            space::isLow,
            ports.io(),
            versions,
            reason -> ports.io().execute(() -> onBroken.accept(reason))));
  }
}
