package io.cartwheel.cluster.eviction;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.message.CacheMessage.Overfull;
import io.cartwheel.cluster.request.CacheTraffic;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PrefixMap;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Counts the uses of cached keys by a node's clients, reports them to the owners, and delays
 * writers while a cache is overfull. A service of the home shard, and idle while there is no cache.
 */
@NullMarked
public final class CacheClients implements ShardService, CacheTraffic {
  private static final int TICK_MILLIS = 10;

  /** What an owner of keys does besides. */
  interface Listener {
    /** Other keys may belong to the caches now. */
    void follow(Keyspaces keyspaces, PrefixMap<Boolean> evictable);

    void onTick();
  }

  final WriteThrottle throttle;
  final ReadReports reports;
  private final Shard home;
  private final Caches<?> caches;
  private final Listener listener;
  private @Nullable Keyspaces keyspaces;
  private @Nullable PrefixMap<Boolean> evictable;
  private boolean isTicking;

  CacheClients(
      Shard home, int partitions, Caches<?> caches, Listener listener, MetricRegistry metrics) {
    this.home = home;
    this.caches = caches;
    this.listener = listener;
    this.throttle = new WriteThrottle(home, caches, metrics.counter(EvictionMetrics.DELAYED));
    this.reports = new ReadReports(home, partitions);
  }

  /**
   * For a node that stores no keys.
   *
   * @param policyBytes the memory for remembering uses
   */
  public static CacheClients withoutEviction(
      Shard home, int partitions, long policyBytes, MetricRegistry metrics) {
    Caches<CacheUse> caches = new Caches<>(CacheUse::new, policyBytes, metrics);
    Listener listener =
        new Listener() {
          @Override
          public void follow(Keyspaces keyspaces, PrefixMap<Boolean> evictable) {
            caches.update(keyspaces, evictable);
          }

          @Override
          public void onTick() {}
        };
    return new CacheClients(home, partitions, caches, listener, metrics);
  }

  @Override
  public void start() {
    onRing();
  }

  @Override
  public void onRing() {
    Keyspaces latest = home.ring().keyspaces().declared();
    PrefixMap<Boolean> agreed = home.ring().sites().evictable();
    if (!(Objects.equals(latest, keyspaces) && Objects.equals(agreed, evictable))) {
      evictable = agreed;
      keyspaces = latest;
      listener.follow(latest, agreed);
    }
    if (!isTicking && latest.all().stream().anyMatch(Keyspace::isCache)) {
      isTicking = true;
      home.loop().schedule(TICK_MILLIS, this::tick);
    }
  }

  private void tick() {
    isTicking = false;
    onRing();
    reports.send(caches::usesToReport);
    listener.onTick();
    throttle.onTick();
  }

  @Override
  public void register(Handlers handlers) {
    handlers.on(Overfull.class, (_, told) -> throttle.onOverfull(told));
  }

  @Override
  public boolean isCached(EntryId key) {
    return caches.of(key) != null;
  }

  @Override
  public void onRead(List<? extends EntryId> keys) {
    for (int i = 0; i < keys.size(); i++) {
      CacheUse cache = caches.of(keys.get(i));
      if (cache != null) {
        cache.counts.addUse(keys.get(i).position());
        reports.onRead(keys.get(i).position());
      }
    }
  }

  @Override
  public void onLookedUp(Key key, boolean exists) {
    CacheUse cache = caches.of(key);
    if (cache != null) {
      (exists ? cache.hits : cache.misses).inc();
      if (!exists) {
        onMiss(cache, key.position());
      }
    }
  }

  /** A miss is no use of the value that the client is about to store. */
  private void onMiss(CacheUse cache, long position) {
    cache.counts.dropSingleUse(position);
    if (cache.ghosts.onWanted(position)) {
      reports.onRead(position);
    }
  }

  @Override
  public boolean isOverfull(List<? extends EntryId> keys) {
    return throttle.isOverfull(keys);
  }

  @Override
  public void delay(List<? extends EntryId> keys, Runnable write) {
    throttle.delay(keys, write);
  }
}
