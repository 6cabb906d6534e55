package io.cartwheel.cluster.eviction;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.message.CacheMessage.Overfull;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Back-pressure on writers that outrun eviction. A delayed write has not begun, so it holds no lock
 * and its timeout does not run. The front end's admission limits bound their number. On the home
 * shard's loop, except where noted.
 */
final class WriteThrottle {
  /** Beyond this share over the limit, a node delays its own clients. */
  private static final double LOCAL_OVERRUN = 0.08;

  /** Beyond this one it asks its peers to delay theirs, for a few ticks at a time. */
  private static final double CLUSTER_OVERRUN = 0.12;

  private static final long PEER_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** Well below the timeouts of clients, for which a longer delay would be an error. */
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Delayed(List<? extends EntryId> keys, Runnable write, long deadlineNanos) {}

  private final Shard home;
  private final Caches<?> caches;
  private final Counter delays;
  private final ArrayDeque<Delayed> delayed = new ArrayDeque<>();

  WriteThrottle(Shard home, Caches<?> caches, Counter delays) {
    this.home = home;
    this.caches = caches;
    this.delays = delays;
  }

  /** From any thread. */
  boolean isOverfull(List<? extends EntryId> keys) {
    for (int i = 0; i < keys.size(); i++) {
      CacheUse cache = caches.of(keys.get(i));
      if (cache != null && cache.isOverfull) {
        return true;
      }
    }
    return false;
  }

  /** From any thread. */
  void delay(List<? extends EntryId> keys, Runnable write) {
    delays.inc();
    home.loop()
        .execute(() -> beginOrKeep(new Delayed(keys, write, home.nanos() + MAX_DELAY_NANOS)));
  }

  private void beginOrKeep(Delayed one) {
    if (isOverfull(one.keys) && home.nanos() < one.deadlineNanos) {
      delayed.add(one);
    } else {
      one.write.run();
    }
  }

  /** Sizes may have changed. */
  void update() {
    boolean hasRoomAgain = false;
    for (CacheUse cache : caches.all()) {
      boolean isOverfull =
          overrunOf(cache) > LOCAL_OVERRUN || home.nanos() < cache.overfullElsewhereNanos;
      if (isOverfull != cache.isOverfull) {
        cache.isOverfull = isOverfull;
        hasRoomAgain |= !isOverfull;
      }
    }
    if (hasRoomAgain) {
      release();
    }
  }

  /** A node that stores no values gains nothing from a delay, and may never shrink. */
  private double overrunOf(CacheUse cache) {
    double overrun = cache.measureOverrun();
    return overrun > 0 && home.health().isImpaired(home.self()) ? 0 : overrun;
  }

  private void release() {
    for (int left = delayed.size(); left > 0; left--) {
      beginOrKeep(delayed.remove());
    }
  }

  void onTick() {
    update();
    release();
    for (CacheUse cache : caches.all()) {
      if (overrunOf(cache) > CLUSTER_OVERRUN) {
        home.health().servingPeers().forEach(peer -> home.send(peer, new Overfull(cache.path)));
      }
    }
  }

  void onOverfull(Overfull told) {
    for (CacheUse cache : caches.all()) {
      if (cache.path.equals(told.keyspace())) {
        cache.overfullElsewhereNanos = home.nanos() + PEER_DELAY_NANOS;
      }
    }
    update();
  }
}
