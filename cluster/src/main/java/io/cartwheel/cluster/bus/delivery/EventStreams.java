package io.cartwheel.cluster.bus.delivery;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/**
 * The streams from one shard to all nodes, and the room for what waits in them. On the shard's loop
 * only.
 */
public final class EventStreams {
  /** Bounds the names of forgotten gateways to about 1 MB. */
  private static final int MAX_FORGOTTEN = 4_096;

  private final Router router;
  private final ByteBudget budget;
  private final Counter dropped;
  private final SortedMap<NodeName, EventStream> streams = new TreeMap<>();

  /** A forgotten gateway may return, and would ignore batches with numbers that it has seen. */
  private long forgottenNumber;

  /** The forgotten gateways that have yet to hear of their gap, the oldest first. */
  private final Set<NodeName> owedGap = new LinkedHashSet<>();

  public EventStreams(Router router, ByteBudget budget, Counter dropped) {
    this.router = router;
    this.budget = budget;
    this.dropped = dropped;
  }

  public EventStream to(NodeName node) {
    return streams.computeIfAbsent(node, this::open);
  }

  private EventStream open(NodeName node) {
    EventStream stream =
        new EventStream(router, node, router.shard().incarnation(), forgottenNumber);
    if (owedGap.remove(node)) {
      stream.onAllMissed();
    }
    return stream;
  }

  /** Sends a notice for which nobody waits, if there is room for it. */
  public void tell(NodeName node, ClusterEvent notice) {
    tell(node, notice, () -> {});
  }

  /** The same with a task for when the notice has arrived or was dropped. */
  public void tell(NodeName node, ClusterEvent notice, Runnable done) {
    if (reserve(notice)) {
      to(node)
          .add(
              notice,
              receivers -> {
                releaseBudget(notice);
                done.run();
              });
    } else {
      to(node).onDropped(notice);
      done.run();
    }
  }

  /**
   * Sends a notice to each of these nodes.
   *
   * @param done told the {@link #sum} of their answers
   */
  public void tellEach(
      Collection<NodeName> nodes, Function<NodeName, ClusterEvent> notice, LongConsumer done) {
    if (nodes.isEmpty()) {
      done.accept(0);
      return;
    }
    IntConsumer onAnswer =
        new IntConsumer() {
          private int missing = nodes.size();
          private long reached;

          @Override
          public void accept(int receivers) {
            reached = sum(reached, receivers);
            missing--;
            if (missing == 0) {
              done.accept(reached);
            }
          }
        };
    nodes.forEach(node -> to(node).add(notice.apply(node), onAnswer));
  }

  /** Adds two counts of clients, either of which may be {@link ClusterBus#UNCONFIRMED}. */
  public static long sum(long one, long other) {
    return one == ClusterBus.UNCONFIRMED || other == ClusterBus.UNCONFIRMED
        ? ClusterBus.UNCONFIRMED
        : one + other;
  }

  /** Returns false, and counts the notice as dropped, if there is none. */
  public boolean reserve(ClusterEvent notice) {
    boolean found = budget.take(notice.sizeBytes());
    if (!found) {
      dropped.inc();
    }
    return found;
  }

  public void releaseBudget(ClusterEvent notice) {
    budget.giveBack(notice.sizeBytes());
  }

  public void onRoute(NodeName peer) {
    EventStream stream = streams.get(peer);
    if (stream != null) {
      stream.onRoute();
    }
  }

  /**
   * Frees a gateway's stream, and with it the record of what the gateway has missed.
   *
   * @param owesGap whether its next stream begins with the report that it has missed everything
   */
  public void forget(NodeName gateway, boolean owesGap) {
    if (owesGap && owedGap.add(gateway) && owedGap.size() > MAX_FORGOTTEN) {
      owedGap.remove(owedGap.iterator().next());
    }
    EventStream stream = streams.remove(gateway);
    if (stream != null) {
      forgottenNumber = Math.max(forgottenNumber, stream.lastNumber());
      stream.drop();
    }
    if (owesGap && router.routes().reaches(gateway)) {
      // The gateway has returned just now, so nothing else may open its next stream for long.
      to(gateway).onRoute();
    }
  }
}
