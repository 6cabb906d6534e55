package io.cartwheel.cluster.bus.route;

import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import org.jspecify.annotations.NullMarked;

/**
 * Sends one shard's bus messages along the {@link Routes}, and forwards those of other nodes. A
 * forwarding member keeps no state: the two ends repeat what is lost, and drop duplicates. On the
 * shard's loop only.
 */
@NullMarked
public record Router(Shard shard, Routes routes) {
  /**
   * As {@link Shard#send}. Without a route it tries the link, over which a reply may still pass.
   */
  public boolean send(NodeName to, Message.Routable message) {
    NodeName hop = routes.nextHop(to);
    return (hop == null || hop.equals(to))
        ? shard.send(to, message)
        : shard.send(hop, new EventMessages.Routed(shard.self(), to, message));
  }

  /** Forwards only over a direct link, so that no message can loop. */
  public void forward(EventMessages.Routed routed) {
    boolean hasLeft =
        shard.health().mayBeServing(routed.target()) && shard.send(routed.target(), routed);
    if (!hasLeft && routed.message() instanceof EventMessages.Notify batch) {
      Message.Overloaded refusal = new Message.Overloaded(batch.id());
      shard.send(
          routed.origin(),
          new EventMessages.Routed(
              /* origin= */ routed.target(), /* target= */ routed.origin(), refusal));
    }
  }
}
