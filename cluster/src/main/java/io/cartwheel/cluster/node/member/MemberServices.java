package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.bus.route.MemberRoutes;
import io.cartwheel.cluster.coordinate.operation.CoordinatorRole;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.eviction.Evictor;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.RequestServices;
import io.cartwheel.cluster.node.ShardLayer;
import io.cartwheel.cluster.node.admin.Checkpoints;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.shard.SitePaths;
import io.cartwheel.cluster.site.SiteMetrics;
import io.cartwheel.cluster.site.Sites;
import io.cartwheel.cluster.site.WithoutSitePort;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Assembles the protocols that run on a member's shards. */
final class MemberServices {
  final RequestServices requests;
  final Participants participants;
  final MaintenanceServices maintenance;
  final @Nullable Sites sites;
  final GatewayHolds gatewayHolds;
  final NodeSnapshots snapshots;
  final NodePoints points;
  final RestoreService restores;
  final Evictor evictor;
  private final ControlPlane control;
  private final LocalData data;
  private final List<ShardService> ownerNotices = new ArrayList<>();
  private final List<ShardService> elementAnswers = new ArrayList<>();

  MemberServices(ShardLayer layer, LocalData data, NodeStore store, Update.Decoder decoder) {
    this.control = layer.control;
    this.data = data;
    NodePorts ports = control.ports;
    this.requests =
        new RequestServices(
            layer,
            new RequestServices.Role(
                data,
                new CoordinatorRole.OfMember(),
                new MemberRoutes(control.ring, ports.clock()),
                new SitePaths.Direct(control.ring)),
            decoder);
    for (int i = 0; i < data.shards.size(); i++) {
      ownerNotices.add(requests.notices.watch(i, data.replica, ports.memory()));
      data.replica.elements(i).upkeep().listen(requests.coordinators.get(i)::settleAt);
      elementAnswers.add(data.replica.elements(i).answers(data.freshness));
    }
    ShardAssembly assembly =
        new ShardAssembly(
            control.settings, data.shards, data.replica, data.freshness, control.metrics);
    this.participants =
        assembly.participants(requests.coordinators, elementAnswers, ports.memory());
    this.maintenance = new MaintenanceServices(data, assembly, requests, participants, store);
    this.sites = sites(assembly);
    this.gatewayHolds = new GatewayHolds(control, layer.common.sender());
    this.snapshots =
        assembly.snapshots(ports.io(), requests.hold, gatewayHolds, participants, data.disk);
    this.points = new NodePoints(data, ports, snapshots, control.metrics);
    this.restores = assembly.restores(requests.notices);
    this.evictor =
        assembly.evictor(
            requests.coordinators, maintenance.reapers, maintenance.expiries, data.disk);
    data.replica.summaries().enlist(0, evictor.saved());
  }

  private @Nullable Sites sites(ShardAssembly assembly) {
    NodePorts ports = control.ports;
    if (ports.site() == null) {
      SiteMetrics.ALL.forEach(metric -> metric.registerZero(control.metrics));
      return null;
    }
    IntPredicate isAnyHandingOn = control.isAnyHandingOn(maintenance.handoff);
    Sites linked =
        new Sites(
            ports.site(),
            control.siteView,
            assembly.sitePorts(
                requests.coordinators,
                requests.hold,
                maintenance.streams,
                maintenance.exchanges,
                isAnyHandingOn,
                ports.memory()),
            requests.system,
            control.membership.gate(),
            control.metrics);
    linked.listen(requests.usage::onSiteQuestion, requests.usage::reviewTopology);
    return linked;
  }

  /** A member answers what every node does, and all that concerns rows, locks and other sites. */
  List<ShardService> ofShard(int i, Checkpoints checkpoints) {
    List<ShardService> services = new ArrayList<>(participants.services(i));
    services.addAll(
        List.of(
            requests.coordinators.get(i).forPeers(), data.replica.part(i), elementAnswers.get(i)));
    services.addAll(maintenance.ofShard(i));
    services.add(data.replica.liveKeys(i));
    services.addAll(requests.ofShard(i));
    services.addAll(List.of(ownerNotices.get(i), checkpoints));
    if (i == 0) {
      services.addAll(List.of(evictor, evictor.clients(), points));
    }
    services.addAll(
        sites != null
            ? sites.services(i)
            : new WithoutSitePort(data.shards.get(i), this::afterReplicatedRequests)
                .services(control.siteView, requests.system));
    return services;
  }

  private void afterReplicatedRequests(Runnable task) {
    requests.awaitShards(
        (shard, done) -> shard.afterRequests(() -> shard.whenReplicated(done)), task);
  }
}
