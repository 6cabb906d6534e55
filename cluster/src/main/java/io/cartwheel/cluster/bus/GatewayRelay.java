package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Takes what a {@link RelaySender} has sent: a member passes it on, and a gateway drops the
 * duplicates. On the loop of the first shard.
 */
@NullMarked
final class GatewayRelay {
  /** Added to a relay's count of receivers, because a stream answers 0 for what it has dropped. */
  static final int CONFIRMED = 1;

  /** Far more shards of gateways than can send at the same time. */
  private static final int MAX_ORIGINS = 4_096;

  private final Shard shard;
  private final Routes routes;
  private final Broadcaster broadcaster;
  private final Interests interests;
  private final EventStreams streams;

  /** The latest number of each origin, from the least recently used on. */
  private final Map<Long, Long> latest = new LinkedHashMap<>();

  GatewayRelay(Router router, Interests interests, EventStreams streams, Broadcaster broadcaster) {
    this.shard = router.shard();
    this.routes = router.routes();
    this.broadcaster = broadcaster;
    this.interests = interests;
    this.streams = streams;
  }

  /**
   * @param done told the answer for the sender, once the other gateways have answered
   */
  void passOn(NodeName from, ClusterEvent.Relayed relayed, IntConsumer done) {
    broadcaster.send(
        () -> receiversOf(relayed.notice(), from),
        relayed,
        reached -> done.accept(reached == ClusterBus.UNCONFIRMED ? 0 : (int) reached + CONFIRMED));
  }

  /**
   * Before cluster version 5, a node that has left cannot ask for a relay. All members get its
   * notices, so the first of them passes them on.
   */
  void passOnUnasked(NodeName from, ClusterEvent.ForSubscribers notice) {
    Ring ring = shard.ring();
    if (!ring.isActive(Feature.GATEWAYS)
        && ring.health().reachable().headSet(ring.self()).isEmpty()) {
      receiversOf(notice, from).forEach(gateway -> streams.tell(gateway, notice));
    }
  }

  private SortedSet<NodeName> receiversOf(ClusterEvent.ForSubscribers notice, NodeName from) {
    SortedSet<NodeName> receivers = routes.knownGateways();
    receivers.remove(from);
    if (notice instanceof ClusterEvent.Happened happened) {
      receivers.removeIf(gateway -> !interests.isWantedBy(gateway, happened.event()));
    }
    return receivers;
  }

  /** Notes a notice that has reached this gateway; returns false for a duplicate. */
  boolean isNew(ClusterEvent.Relayed relayed) {
    long before = Objects.requireNonNullElse(latest.remove(relayed.origin()), 0L);
    latest.put(relayed.origin(), Math.max(before, relayed.number()));
    if (latest.size() > MAX_ORIGINS) {
      latest.remove(latest.keySet().iterator().next());
    }
    return relayed.number() > before;
  }
}
