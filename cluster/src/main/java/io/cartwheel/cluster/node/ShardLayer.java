package io.cartwheel.cluster.node;

import io.cartwheel.cluster.memory.MemoryMetrics;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.shard.Shards;
import io.cartwheel.cluster.site.Sites;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A node's shards before they have any service, with their way out and their budgets. */
public final class ShardLayer {
  public final ControlPlane control;
  public final MessageRouter outbox;
  public final NodeBudgets budgets;
  public final Shard.Node common;
  public final List<Shard> shards;

  public ShardLayer(ControlPlane control) {
    NodePorts ports = control.ports;
    this.control = control;
    this.outbox = new MessageRouter(control.ring, control.membership.leases(), ports.loops());
    this.budgets = NodeBudgets.of(control.settings.limits(), ports.memory());
    MemoryMetrics.register(ports.memory(), control.metrics);
    this.common =
        new Shard.Node(
            ports.clock(), control.clock, control.ring, outbox::send, ports.thresholds());
    int count = ports.loops().size();
    this.shards =
        IntStream.range(0, count)
            .mapToObj(i ->
                new Shard(
                    new Share(i, count), ports.loops().get(i), common, ports.random().nextLong()))
            .toList();
  }

  /** The shard that gets the messages which name no partition. */
  public Shard first() {
    return shards.getFirst();
  }

  /** Routes the messages to each shard's services. */
  public Shards route(IntFunction<List<ShardService>> services, @Nullable Sites sites) {
    Shards routed =
        new Shards(
            shards,
            IntStream.range(0, shards.size()).mapToObj(services).map(List::copyOf).toList());
    outbox.routeTo(routed, sites);
    return routed;
  }
}
