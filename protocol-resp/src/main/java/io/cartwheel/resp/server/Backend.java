package io.cartwheel.resp.server;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.resp.command.NodeProcess;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.ServerFacts;

/**
 * What a server stands on. Each part is safe for use by all threads.
 *
 * @param coordinator reads and writes keys
 * @param notices what nodes tell each other for their clients
 * @param system what every node holds
 * @param ring who owns what
 * @param config the settings that concern clients
 * @param facts what INFO says of the process
 * @param process around the node
 * @param metrics where the server counts
 * @param clock the monotonic clock and cluster time
 * @param memory the total in which the clients' memory counts
 */
public record Backend(
    Coordinator coordinator,
    ClusterBus notices,
    SystemDatabase system,
    RingView ring,
    ServerConfig config,
    ServerFacts facts,
    NodeProcess process,
    MetricRegistry metrics,
    Clock clock,
    NodeMemory memory) {}
