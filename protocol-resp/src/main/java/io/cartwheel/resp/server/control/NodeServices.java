package io.cartwheel.resp.server.control;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Databases;
import io.cartwheel.resp.command.FunctionStore;
import io.cartwheel.resp.command.NodeProcess;
import io.cartwheel.resp.command.ScriptCache;
import io.cartwheel.resp.command.SentinelRole;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.Services.ClusterClients;
import io.cartwheel.resp.command.flush.Flushes;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.push.ClusterChannels;
import io.cartwheel.resp.push.PushRouter;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a running node, for its commands.
 *
 * @param pause of its clients
 * @param monitors the clients that watch the others
 * @param clusterFace whether the commands come from clients of Redis Cluster
 */
public record NodeServices(
    Coordinator coordinator,
    RingView ring,
    SystemDatabase system,
    Clients clients,
    ServerConfig config,
    MetricRegistry metrics,
    FrontMetrics frontMetrics,
    CommandTable commands,
    ServerFacts facts,
    NodeProcess process,
    Clock clock,
    Pause pause,
    Shedding shedding,
    SentinelRole sentinelRole,
    Monitors monitors,
    PushRouter switchboard,
    ClusterChannels clusterChannels,
    ClusterClients clusterClients,
    ScriptCache scripts,
    FunctionStore functions,
    Flushes flushes,
    AccessControl acl,
    boolean clusterFace)
    implements Services {

  @Override
  public PartitionSet scope() {
    return clusterFace ? ring.headed() : PartitionSet.ALL;
  }

  @Override
  public @Nullable ClusterChannels pubSubScope() {
    return config.isPubSubClusterWide() && maySpeakForCluster() ? clusterChannels : null;
  }

  @Override
  public @Nullable ClusterClients clientListScope() {
    return config.isClientListClusterWide() && maySpeakForCluster() ? clusterClients : null;
  }

  /** Clients of Redis Cluster add the nodes up, and a Sentinel has its own channels and clients. */
  private boolean maySpeakForCluster() {
    return !clusterFace && facts.mode() != ServerMode.SENTINEL;
  }

  @Override
  public boolean disownsSlots() {
    return shedding.disownsSlots();
  }

  @Override
  public Databases databases() {
    return new Databases(config.databases(), clusterFace);
  }

  @Override
  public ServerMode mode() {
    return clusterFace ? ServerMode.CLUSTER : facts.mode();
  }

  /** The same node as the clients of another port see it. */
  public NodeServices at(ServerFacts factsOfPort, boolean isClusterPort) {
    return new NodeServices(
        coordinator,
        ring,
        system,
        clients,
        config,
        metrics,
        frontMetrics,
        commands,
        factsOfPort,
        process,
        clock,
        pause,
        shedding,
        sentinelRole,
        monitors,
        switchboard,
        clusterChannels,
        clusterClients,
        scripts,
        functions,
        flushes,
        acl,
        isClusterPort);
  }
}
