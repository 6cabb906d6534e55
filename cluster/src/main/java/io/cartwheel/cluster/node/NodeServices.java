package io.cartwheel.cluster.node;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.coordinate.LeaseRetries;
import io.cartwheel.cluster.coordinate.ServingCoordinator;
import io.cartwheel.cluster.coordinate.ShardedCoordinator;
import io.cartwheel.cluster.coordinate.TimeHold;
import io.cartwheel.cluster.eviction.Evictor;
import io.cartwheel.cluster.inspect.ClientUsage;
import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.replica.rows.disk.SystemTable;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.shard.Shards;
import io.cartwheel.cluster.site.SiteMetrics;
import io.cartwheel.cluster.site.Sites;
import io.cartwheel.cluster.site.WithoutSitePort;
import io.cartwheel.cluster.system.SystemReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assembles the protocols that run on a node's shards. */
final class NodeServices {
  final RequestServices requests;
  final Inspector inspector;
  final MaintenanceServices maintenance;
  final SystemReplica system;
  final @Nullable Sites sites;
  final NodeSnapshots snapshots;
  final NodePoints points;
  final RestoreService restores;
  final GatewayHolds gatewayHolds;
  final TimeHold timeHold;
  final ClientUsage usage;
  final ServingCoordinator coordinator;
  final Coordinator forClients;

  private final ControlPlane control;
  private final GatewayDuties duties;
  private final LocalData data;
  private final Evictor evictor;

  NodeServices(
      ControlPlane control, LocalData data, Update.Decoder decoder, MetricRegistry metrics) {
    NodePorts ports = control.ports;
    ShardAssembly assembly =
        new ShardAssembly(
            control.settings, control.limits, data.shards, data.replica, data.freshness, metrics);
    this.control = control;
    this.data = data;
    this.requests = new RequestServices(ports, data, assembly, decoder);
    this.inspector =
        new Inspector(
            data.shards,
            data.replica,
            control.settings.partitions(),
            control.settings.timeouts().request());
    this.maintenance = new MaintenanceServices(control, data, assembly, requests, inspector);
    this.system = assembly.system(new SystemTable(ports.engine(), data.disk), control::memberNames);
    this.usage =
        new ClientUsage(
            data.shards.get(0),
            control::memberNames,
            requests.notices,
            control.settings.timeouts().request(),
            NodeBudgets.ofAccessTimes(control.settings.limits()));
    this.sites = sites(control, assembly, metrics);
    if (sites != null) {
      sites.listen(usage::onSiteQuestion, usage::reviewTopology);
    }
    this.duties = new GatewayDuties(ports.control(), requests, system);
    control.membership.leases().own().attach(duties);
    this.gatewayHolds = new GatewayHolds(control, requests.hold, data.common.sender());
    this.snapshots =
        assembly.snapshots(
            ports.io(), requests.hold, gatewayHolds, requests.transactions, data.disk);
    this.points = new NodePoints(data, ports, snapshots, metrics);
    this.restores = assembly.restores(requests.notices);
    this.evictor =
        assembly.evictor(
            requests.coordinators, maintenance.reapers, maintenance.expiries, data.disk);
    data.replica.summaries().enlist(0, evictor.saved());
    this.timeHold =
        new TimeHold(
            control.clock.expiry(),
            control.membership.heartbeats().clocks(),
            ports.control(),
            control.settings.timeouts().request());
    this.coordinator =
        new ServingCoordinator(
            new ShardedCoordinator(requests.coordinators, control.ring, control.clock),
            requests.transactions,
            data.common,
            requests.hold,
            timeHold,
            evictor,
            control::refusal);
    this.forClients =
        control.membership.isGateway()
            ? new LeaseRetries(coordinator, control.ring.lease(), ports.control())
            : coordinator;
  }

  private @Nullable Sites sites(
      ControlPlane control, ShardAssembly assembly, MetricRegistry metrics) {
    NodePorts ports = control.ports;
    if (ports.site() == null) {
      SiteMetrics.registerZeros(metrics);
      return null;
    }
    IntPredicate isAnyHandingOn = control.isAnyHandingOn(maintenance.handoff);
    return new Sites(
        ports.site(),
        control.siteView,
        assembly.sitePorts(
            requests.coordinators,
            requests.hold,
            maintenance.streams,
            maintenance.exchanges,
            isAnyHandingOn,
            ports.memory()),
        system,
        control.membership.gate(),
        metrics);
  }

  /**
   * Routes messages to these services, and to further ones that {@code admin} gives for each shard.
   */
  Shards router(Supplier<List<ShardService>> admin) {
    List<List<ShardService>> all = new ArrayList<>();
    for (int i = 0; i < data.shards.size(); i++) {
      List<ShardService> services = new ArrayList<>(requests.ofShard(i));
      services.addAll(maintenance.ofShard(i));
      services.add(data.replica.liveKeys(i));
      services.add(requests.notices.part(i));
      if (i == 0) {
        // The first shard gets the messages that name no partition.
        services.addAll(List.of(system, evictor, usage, points));
      }
      services.addAll(admin.get());
      if (sites != null) {
        services.addAll(sites.services(i));
      } else {
        Consumer<Runnable> flush =
            control.self.isGateway() ? duties::afterRequests : duties::afterReplicatedRequests;
        services.addAll(
            new WithoutSitePort(data.shards.get(i), flush).services(control.siteView, system));
      }
      all.add(List.copyOf(services));
    }
    return new Shards(data.shards, all);
  }
}
