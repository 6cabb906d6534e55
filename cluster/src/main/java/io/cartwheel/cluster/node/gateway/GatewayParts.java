package io.cartwheel.cluster.node.gateway;

import io.cartwheel.cluster.bus.route.GatewayRoutes;
import io.cartwheel.cluster.coordinate.CoordinatorShard;
import io.cartwheel.cluster.coordinate.LeaseRetries;
import io.cartwheel.cluster.coordinate.ServingCoordinator;
import io.cartwheel.cluster.coordinate.operation.CoordinatorRole;
import io.cartwheel.cluster.eviction.CacheClients;
import io.cartwheel.cluster.membership.GatewayRole;
import io.cartwheel.cluster.membership.PeerCounters;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.membership.lease.OwnLease;
import io.cartwheel.cluster.membership.stored.CounterHistory;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.node.AdminServices;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.NodeBudgets;
import io.cartwheel.cluster.node.NodeContext;
import io.cartwheel.cluster.node.NodeParts;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.RequestServices;
import io.cartwheel.cluster.node.ShardLayer;
import io.cartwheel.cluster.node.StateCheck;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.shard.Shards;
import io.cartwheel.cluster.shard.SitePaths;
import io.cartwheel.cluster.site.OwnSite;
import io.cartwheel.cluster.site.WithoutSitePort;
import io.cartwheel.cluster.state.Condition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A gateway: a coordinator, the bus and a copy of the system database, under the members' leases.
 */
public final class GatewayParts implements NodeParts {
  private final ControlPlane control;
  private final RequestServices requests;
  private final PeerCounters counters;
  private final BackupHolds holds;
  private final Common common;

  /**
   * @param context whose engine is in memory, and keeps only the gateway's notes on the ring
   * @param former null unless the gateway takes the place of a member that has left
   */
  public GatewayParts(NodeContext context, @Nullable FormerSeat former) {
    NodePorts ports = context.ports();
    NodeSettings settings = context.settings();
    NodeStore notes =
        NodeStore.open(ports.engine(), settings.partitions(), ports.random()::nextLong);
    this.control =
        new ControlPlane(
            context, new GatewayRole(former, this::duties), notes, () -> false, this::system);
    Ring ring = control.ring;
    ShardLayer layer = new ShardLayer(control);
    NoReplica replica = new NoReplica(layer);
    this.requests =
        new RequestServices(
            layer,
            new RequestServices.Role(
                replica,
                new CoordinatorRole.OfGateway(),
                new GatewayRoutes(ring, ports.clock()),
                new SitePaths.ThroughMember(ring)),
            context.decoder());
    this.counters =
        new PeerCounters(
            control.membership,
            new CounterHistory(),
            (peer, message) -> layer.outbox.send(Share.CONTROL, peer, message));
    this.holds = new BackupHolds(ports.control(), requests.hold, layer.common.sender());
    AdminServices admin =
        new AdminServices(
            requests,
            new AdminServices.Role(
                new GatewayAdmin(requests),
                this::reason,
                HeldForOthers.NOTHING,
                done -> done.accept(Load.NONE)));
    CacheClients caches =
        CacheClients.withoutEviction(
            layer.first(),
            settings.partitions(),
            NodeBudgets.ofCachePolicy(settings.limits()),
            control.metrics);
    ServingCoordinator gate = requests.newGate(caches);
    Shards shards = layer.route(i -> ofShard(i, replica, caches), null);
    this.common =
        new Common(
            requests,
            admin,
            gate,
            new LeaseRetries(gate, ring.lease(), ports.control()),
            shards,
            HeldForOthers.NOTHING);
    NodeMetrics.registerZerosOfReplica(control.metrics);
  }

  /** A gateway answers for its clients and its transactions, and for nothing that is stored. */
  private List<ShardService> ofShard(int i, NoReplica replica, CacheClients caches) {
    List<ShardService> services = new ArrayList<>(requests.ofShard(i));
    services.add(replica.syncState(i));
    if (i == 0) {
      services.add(caches);
    }
    services.addAll(
        new WithoutSitePort(
                requests.layer.shards.get(i),
                task -> requests.awaitShards(CoordinatorShard::afterRequests, task))
            .services(control.siteView, requests.system));
    return services;
  }

  private SystemDatabase system() {
    return requests.system;
  }

  private OwnLease.Duties duties() {
    return new GatewayDuties(control.ports.control(), requests);
  }

  private @Nullable String reason(Condition condition, StateCheck node) {
    return condition == Condition.SITE_UNREACHABLE
        ? new OwnSite(control.siteView).missingRoutes()
        : null;
  }

  @Override
  public Common common() {
    return common;
  }

  @Override
  public void start(Runnable startMembership) {
    control.ports.control().execute(startMembership);
    common.shards().start();
  }

  @Override
  public void onDiskMessage(NodeName from, Control.OfDisk message) {
    counters.onMessage(from, message);
  }

  @Override
  public void onBackupMessage(NodeName from, Control.OfBackup message) {
    holds.onMessage(from, message);
  }
}
