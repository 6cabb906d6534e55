package io.cartwheel.cluster.bus.blocking;

import io.cartwheel.cluster.collection.BlockingQueues.Place;
import io.cartwheel.cluster.collection.BlockingQueues.Turn;
import io.cartwheel.cluster.environment.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the writes of a {@link Wave} until every admitted place has sent its own, and then begins
 * them in the order in which their clients arrived. So the oldest client gets the first element,
 * however far away its node is. On the shard's loop only.
 */
final class HeldPops {
  private record Pop(long arrivalMicros, Runnable begin) {}

  private final EventLoop loop;
  private final long maxHoldMillis;

  /** The places that have more to send. Never iterated over. */
  private final Set<Place> awaited = new HashSet<>();

  private final List<Pop> held = new ArrayList<>();
  private EventLoop.@Nullable Timer limit;

  /**
   * @param maxHoldMillis after which a slow node's clients lose their order
   */
  HeldPops(EventLoop loop, long maxHoldMillis) {
    this.loop = loop;
    this.maxHoldMillis = maxHoldMillis;
  }

  void await(Collection<Place> admitted) {
    awaited.addAll(admitted);
  }

  void add(Turn turn, Runnable begin) {
    held.add(new Pop(turn.arrivalMicros(), begin));
    if (turn.isLast()) {
      awaited.remove(turn.place());
    }
    if (awaited.isEmpty()) {
      release();
    } else if (limit == null) {
      limit = loop.schedule(maxHoldMillis, this::release);
    }
  }

  /** The place's clients have had their turn, perhaps without any write. */
  void onFinished(Place place) {
    if (awaited.remove(place) && awaited.isEmpty()) {
      release();
    }
  }

  /** Begins all writes, and waits for no further ones. */
  void release() {
    if (limit != null) {
      limit.cancel();
      limit = null;
    }
    awaited.clear();
    held.sort(Comparator.comparingLong(Pop::arrivalMicros));
    held.forEach(pop -> pop.begin.run());
    held.clear();
  }
}
