package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.message.OrderMessages.ExpiredKey;
import io.cartwheel.cluster.message.OrderMessages.Placed;
import io.cartwheel.cluster.message.OrderMessages.Release;
import io.cartwheel.cluster.message.OrderMessages.Reserve;
import io.cartwheel.cluster.request.Publication;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The publications of the transactions that one shard executes. Each reserves a place at the
 * coordinators of its keys, is sent when it has committed and all its places are first, and
 * releases them when it has arrived. On the shard's loop only.
 */
@NullMarked
final class AttemptPublications {
  private static final int REPEAT_MILLIS = 100;

  /** A coordinator that can be reached, but is silent for so many repeats, is left out. */
  private static final int MAX_SILENT_REPEATS = 120;

  /**
   * No client waits for keyspace events, so beyond so many publications their keys' next batches
   * do.
   */
  private static final int MAX_BACKLOG = 256;

  /** A request names expired keys up to this size. Receivers drop the others' duplicates. */
  private static final int MAX_EXPIRED_BYTES = 256 << 10;

  /** An attempt's place at one coordinator. */
  private static final class Claim {
    private final List<Long> positions = new ArrayList<>();
    private final List<ExpiredKey> expired = new ArrayList<>(0);
    private long expiredBytes;
    private boolean isPlaced;
    private boolean isFirst;
    private int silentRepeats;

    void add(Publication.ChangedKey changed) {
      positions.add(changed.key().position());
      if (changed.expiryMillis() != Lifetimes.NEVER && expiredBytes < MAX_EXPIRED_BYTES) {
        expired.add(new ExpiredKey(changed.key(), changed.expiryMillis()));
        expiredBytes += changed.key().bytes().length + Long.BYTES;
      }
    }

    /** Tests whether an event is about one of the expired keys with these indices. */
    Predicate<ClusterEvent.Happened> among(List<Integer> announced) {
      Set<ExpiredKey> keys = new HashSet<>();
      announced.forEach(index -> keys.add(expired.get(index)));
      return event -> keys.contains(new ExpiredKey(Key.of(event.entry()), event.expiryMillis()));
    }

    Reserve request(RequestId ticket) {
      return isPlaced
          ? new Reserve(ticket, List.of(), List.of())
          : new Reserve(ticket, positions, expired);
    }
  }

  private final Shard shard;
  private final Router router;

  /** Never iterated over. */
  private final Map<RequestId, Pending> byTicket = new HashMap<>();

  /** The tasks that the backlog holds back, oldest first. */
  private final Map<Pending, Runnable> throttled = new LinkedHashMap<>();

  AttemptPublications(Router router) {
    this.shard = router.shard();
    this.router = router;
  }

  Publication begin(RequestId ticket, Publisher.Held held, List<Publication.ChangedKey> keys) {
    Pending pending = new Pending(ticket, held);
    for (Publication.ChangedKey key : keys) {
      pending.claims.computeIfAbsent(key.coordinator(), any -> new Claim()).add(key);
    }
    byTicket.put(ticket, pending);
    pending.ask();
    return pending;
  }

  void onPlaced(NodeName coordinator, Placed told) {
    Pending pending = byTicket.get(told.ticket());
    Claim claim = pending == null ? null : pending.claims.get(coordinator);
    if (pending == null || claim == null) {
      router.send(coordinator, new Release(told.ticket()));
    } else {
      if (!claim.isPlaced && !told.announced().isEmpty()) {
        pending.held.dropExpiries(claim.among(told.announced()));
      }
      claim.isPlaced = true;
      claim.isFirst |= told.isFirst();
      claim.silentRepeats = 0;
      pending.advance();
    }
  }

  boolean isEmpty() {
    return byTicket.isEmpty();
  }

  private void unthrottle(Pending pending) {
    Runnable task = throttled.remove(pending);
    if (task != null) {
      shard.loop().execute(task);
    }
  }

  private final class Pending implements Publication {
    private final RequestId ticket;
    private final Publisher.Held held;
    private final Map<NodeName, Claim> claims = new LinkedHashMap<>(4);
    private EventLoop.@Nullable Timer timer;
    private @Nullable Runnable onPlaced;
    private boolean isSent;

    Pending(RequestId ticket, Publisher.Held held) {
      this.ticket = ticket;
      this.held = held;
    }

    void ask() {
      claims.forEach((coordinator, claim) -> {
        if (!claim.isFirst) {
          router.send(coordinator, claim.request(ticket));
        }
      });
      timer = shard.loop().schedule(REPEAT_MILLIS, this::onTimer);
    }

    private void onTimer() {
      claims
          .entrySet()
          .removeIf(claim ->
              !router.routes().reaches(claim.getKey())
                  || ++claim.getValue().silentRepeats > MAX_SILENT_REPEATS);
      ask();
      advance();
    }

    private boolean isPlaced() {
      return claims.values().stream().allMatch(claim -> claim.isPlaced);
    }

    private boolean isFirst() {
      return claims.values().stream().allMatch(claim -> claim.isFirst);
    }

    @Override
    public boolean hasMoreThanExpiries() {
      return held.hasMoreThanExpiries();
    }

    @Override
    public void whenPlaced(Runnable task) {
      if (isPlaced()) {
        task.run();
      } else {
        onPlaced = task;
      }
    }

    @Override
    public void whenBacklogAllows(Runnable task) {
      if (byTicket.size() <= MAX_BACKLOG || isFirst()) {
        task.run();
      } else {
        throttled.put(this, task);
      }
    }

    @Override
    public void end(Publication.Outcome outcome) {
      if (held.decide(outcome)) {
        if (outcome == Publication.Outcome.ABANDONED) {
          releasePlaces();
        }
        advance();
      }
    }

    void advance() {
      if (onPlaced != null && isPlaced()) {
        shard.loop().execute(onPlaced);
        onPlaced = null;
      }
      if (!isSent && held.isDecided() && isFirst()) {
        isSent = true;
        Objects.requireNonNull(timer).cancel();
        unthrottle(this);
        held.send().whenEnded(this::onArrived);
      }
    }

    private void onArrived() {
      releasePlaces();
      byTicket.remove(ticket);
      if (!throttled.isEmpty() && byTicket.size() <= MAX_BACKLOG) {
        unthrottle(throttled.keySet().iterator().next());
      }
    }

    private void releasePlaces() {
      claims.keySet().forEach(coordinator -> router.send(coordinator, new Release(ticket)));
      claims.clear();
    }
  }
}
