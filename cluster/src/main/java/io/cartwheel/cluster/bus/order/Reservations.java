package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.OrderMessages.ExpiredKey;
import io.cartwheel.cluster.message.OrderMessages.Placed;
import io.cartwheel.cluster.message.OrderMessages.Reserve;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The places that executors of transactions hold in this node's {@link KeyLines}. The shard that a
 * ticket selects keeps the reservation, and enters it at the shards of its keys. On that shard's
 * loop only.
 */
@NullMarked
public final class Reservations {
  private static final int REPEAT_MILLIS = 100;

  /** A place ends after a minute, because its executor may hang while its heartbeats go on. */
  private static final int MAX_REPEATS = 600;

  /** What a reservation uses of its keys' shard, on that shard's loop. */
  public record KeyShard(EventLoop loop, KeyLines lines, Expiries expiries) {}

  private final Shard shard;
  private final Router router;
  private final LongFunction<KeyShard> shardOfPosition;

  /** Never iterated over. */
  private final Map<RequestId, Reservation> byTicket = new HashMap<>();

  Reservations(Router router, LongFunction<KeyShard> shardOfPosition) {
    this.shard = router.shard();
    this.router = router;
    this.shardOfPosition = shardOfPosition;
  }

  void onReserve(NodeName executor, Reserve asked) {
    // A known reservation repeats its answer by itself.
    if (!byTicket.containsKey(asked.ticket())) {
      Reservation reservation = new Reservation(executor, asked.ticket());
      byTicket.put(asked.ticket(), reservation);
      reservation.start(asked);
    }
  }

  void release(RequestId ticket) {
    Reservation reservation = byTicket.remove(ticket);
    if (reservation != null) {
      reservation.end();
    }
  }

  private final class Reservation {
    private final NodeName executor;
    private final RequestId ticket;
    private final Map<KeyShard, Part> parts = new LinkedHashMap<>(2);
    private final List<Integer> announced = new ArrayList<>(0);
    private int placedParts;
    private int firstParts;
    private int repeats;
    private EventLoop.@Nullable Timer timer;

    Reservation(NodeName executor, RequestId ticket) {
      this.executor = executor;
      this.ticket = ticket;
    }

    void start(Reserve asked) {
      asked.positions().forEach(position -> partOf(position).positions.add(position));
      for (int i = 0; i < asked.expired().size(); i++) {
        ExpiredKey key = asked.expired().get(i);
        partOf(key.key().position()).expired.put(i, key);
      }
      timer = shard.loop().schedule(REPEAT_MILLIS, this::onTimer);
      parts.values().forEach(part -> part.runOn(part.keys.loop, part::enter));
    }

    private Part partOf(long position) {
      return parts.computeIfAbsent(shardOfPosition.apply(position), Part::new);
    }

    private void onPartPlaced(List<Integer> announcedInPart) {
      announced.addAll(announcedInPart);
      placedParts++;
      report();
    }

    private void onPartFirst() {
      if (++firstParts == parts.size()) {
        report();
      }
    }

    private void report() {
      if (placedParts == parts.size() && byTicket.get(ticket) == this) {
        router.send(
            executor, new Placed(ticket, firstParts == parts.size(), List.copyOf(announced)));
      }
    }

    private void onTimer() {
      if (router.routes().reaches(executor) && ++repeats < MAX_REPEATS) {
        report();
        timer = shard.loop().schedule(REPEAT_MILLIS, this::onTimer);
      } else {
        release(ticket);
      }
    }

    void end() {
      Objects.requireNonNull(timer).cancel();
      parts.values().forEach(part -> part.runOn(part.keys.loop, part::leave));
    }

    /** The keys of one shard. It enters and leaves on their loop. */
    private final class Part {
      private final KeyShard keys;
      private final List<Long> positions = new ArrayList<>();

      /** The keys that the attempt has found expired, by their indices in the request. */
      private final Map<Integer, ExpiredKey> expired = new LinkedHashMap<>(0);

      private KeyLines.@Nullable Place place;

      Part(KeyShard keys) {
        this.keys = keys;
      }

      void enter() {
        List<Integer> out = new ArrayList<>(0);
        expired.forEach((index, key) -> {
          if (keys.expiries.onReserved(key.key(), key.expiryMillis())) {
            out.add(index);
          }
        });
        place = keys.lines.enter(positions, false);
        // In this order, a place that is first at once takes a single report.
        place.whenFirst(() -> runOn(shard.loop(), Reservation.this::onPartFirst));
        runOn(shard.loop(), () -> onPartPlaced(out));
      }

      void leave() {
        Objects.requireNonNull(place).leave();
      }

      /** Passes a task between the keys' loop and the reservation's, which may be the same. */
      void runOn(EventLoop loop, Runnable task) {
        if (keys.loop == shard.loop()) {
          task.run();
        } else {
          loop.execute(task);
        }
      }
    }
  }
}
