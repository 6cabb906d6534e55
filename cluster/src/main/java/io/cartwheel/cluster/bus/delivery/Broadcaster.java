package io.cartwheel.cluster.bus.delivery;

import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.bus.route.Routes;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Sends one shard's published messages to many nodes, and waits for those that have subscribers. On
 * the shard's loop only.
 */
@NullMarked
public final class Broadcaster {
  private static final int LEARNING_POLL_MILLIS = 1;

  /** So much may wait for a node without subscribers, which holds no publisher back. */
  private static final int MAX_UNAWAITED_BYTES = 256 << 10;

  private final Shard shard;
  private final Routes routes;
  private final Interests interests;
  private final EventStreams streams;

  /** The tasks that wait for the routes. Their callers wait too, which bounds them. */
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();

  public Broadcaster(Router router, Interests interests, EventStreams streams) {
    this.shard = router.shard();
    this.routes = router.routes();
    this.interests = interests;
    this.streams = streams;
  }

  /** Runs the task once this node knows which other nodes exist, after all earlier tasks. */
  public void whenRoutesAreKnown(Runnable task) {
    deferred.add(task);
    if (deferred.size() == 1) {
      runDeferred();
    }
  }

  private void runDeferred() {
    if (routes.isLearning()) {
      shard.loop().schedule(LEARNING_POLL_MILLIS, this::runDeferred);
      return;
    }
    while (!deferred.isEmpty()) {
      deferred.element().run();
      deferred.remove();
    }
  }

  /** Whether a new message is sure to end as {@link ClusterBus#UNCONFIRMED}. */
  public boolean isCutOffFromSubscribers() {
    return routes.isRecentlyCutOff()
        && ((routes.usesRelay() && shard.health().isAlone())
            || routes.knownPeers().stream()
                .anyMatch(peer -> interests.mayHaveSubscribers(peer) && !routes.reaches(peer)));
  }

  /**
   * Sends a message to this node and its peers.
   *
   * @param done told how many clients it has reached, or {@link ClusterBus#UNCONFIRMED}
   */
  public void sendToAll(ClusterEvent.Published message, LongConsumer done) {
    Supplier<SortedSet<NodeName>> all =
        () -> {
          SortedSet<NodeName> nodes = routes.knownPeers();
          nodes.add(shard.self());
          return nodes;
        };
    send(all, message, done);
  }

  /** As {@link #sendToAll}, for these nodes. */
  void send(Supplier<SortedSet<NodeName>> nodes, ClusterEvent.Broadcast notice, LongConsumer done) {
    whenRoutesAreKnown(() -> sendNow(nodes.get(), notice, done));
  }

  private void sendNow(
      SortedSet<NodeName> nodes, ClusterEvent.Broadcast notice, LongConsumer done) {
    List<NodeName> awaited = new ArrayList<>(nodes.size());
    for (NodeName node : nodes) {
      if (interests.mayHaveSubscribers(node) || risksFalseGap(node, notice)) {
        awaited.add(node);
      } else if (!shard.health().isInMutualContact(node)) {
        sendUnawaited(node, notice);
      }
    }
    streams.tellEach(awaited, node -> notice, done);
  }

  /**
   * A relay that wakes may have been replaced, which only the receiver can tell. A dropped message
   * would close subscribers that came after it, so such a relay waits instead.
   */
  private boolean risksFalseGap(NodeName node, ClusterEvent.Broadcast notice) {
    return notice instanceof ClusterEvent.Relayed
        && !shard.health().isInMutualContact(node)
        && !fitsUnawaited(node, notice)
        && mayHaveStalled();
  }

  private boolean mayHaveStalled() {
    SortedSet<NodeName> members = shard.health().reachable();
    return !members.isEmpty() && members.stream().noneMatch(shard.health()::isInMutualContact);
  }

  private boolean fitsUnawaited(NodeName node, ClusterEvent.Broadcast notice) {
    return streams.to(node).waitingBytes() + notice.sizeBytes() <= MAX_UNAWAITED_BYTES;
  }

  /** The node may have taken this one for failed, and answered a SUBSCRIBE without telling it. */
  private void sendUnawaited(NodeName node, ClusterEvent.Broadcast notice) {
    if (fitsUnawaited(node, notice)) {
      streams.tell(node, new ClusterEvent.Unawaited(notice));
    } else {
      streams.to(node).onDropped(notice);
    }
  }
}
