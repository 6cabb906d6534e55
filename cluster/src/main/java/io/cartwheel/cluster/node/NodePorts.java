package io.cartwheel.cluster.node;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.ReadLimiter;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.site.SitePort;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.storage.StorageEngine;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * All that differs between a node in production and one in a simulation.
 *
 * @param clock of the machine
 * @param loops one for each shard
 * @param control one more, for what concerns the node as a whole: nothing there waits for rows
 * @param network to the peers
 * @param engine opened with the tables that {@link Node#TABLES} names; its owner closes it after
 *     the node has stopped
 * @param space on the disk where the engine writes
 * @param io runs what may wait for the disk, on threads of a bounded number
 * @param readers runs reads of short rows, on as many threads as {@link StorageEngine#readThreads}
 *     says
 * @param random fresh at every start of a process
 * @param build which cluster versions the node supports
 * @param memory the total for its budgets and caches
 * @param site to the nodes of other sites; null if the node has no site port
 * @param thresholds the sizes at which other code paths begin
 */
public record NodePorts(
    Clock clock,
    List<EventLoop> loops,
    EventLoop control,
    Network network,
    StorageEngine engine,
    DiskSpace space,
    Executor io,
    Executor readers,
    ReadLimiter readLimiter,
    SplittableRandom random,
    Build build,
    NodeMemory memory,
    @Nullable SitePort site,
    Thresholds<ClusterThreshold> thresholds) {

  public NodePorts {
    loops = List.copyOf(loops);
    if (loops.isEmpty() || loops.size() > 1 << Message.SHARD_BITS) {
      throw new IllegalArgumentException(loops.size() + " loops");
    }
  }
}
