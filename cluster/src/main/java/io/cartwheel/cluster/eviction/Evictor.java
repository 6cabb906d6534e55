package io.cartwheel.cluster.eviction;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.message.CacheMessage;
import io.cartwheel.cluster.message.CacheMessage.Evict;
import io.cartwheel.cluster.message.CacheMessage.KeysRead;
import io.cartwheel.cluster.message.CacheMessage.Overfull;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.request.CacheTraffic;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PrefixMap;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs the eviction passes of a node's caches, one batch at a time and in turn. It is a service of
 * the home shard, and idle while there is no cache.
 */
public final class Evictor implements ShardService, CacheTraffic {
  private static final int TICK_MILLIS = 10;

  private final Shard home;
  private final SegmentStore store;
  private final Caches caches;
  private final Victims victims;
  private final WriteThrottle throttle;
  private final ReadReports reports;
  private final List<CacheWatcher> watchers = new ArrayList<>();

  /** The first one has its turn. */
  private final Map<Cache, EvictionPass> passes = new LinkedHashMap<>();

  private @Nullable Keyspaces keyspaces;
  private @Nullable PrefixMap<Boolean> evictable;
  private boolean isBatchRunning;
  private boolean isTicking;

  /**
   * Registers with the rows of all shards.
   *
   * @param referenceBytes the memory for remembering reads
   */
  public Evictor(
      List<EvictionPorts> shards,
      int partitions,
      Disk disk,
      long referenceBytes,
      MetricRegistry metrics) {
    this.home = shards.get(0).shard();
    this.store = new SegmentStore(home, shards.get(0).rows(), disk);
    this.caches = new Caches(home, store, referenceBytes, metrics);
    this.victims = new Victims(shards, partitions, metrics.counter(EvictionMetrics.EVICTED));
    this.throttle = new WriteThrottle(home, caches, metrics.counter(EvictionMetrics.DELAYED));
    this.reports = new ReadReports(home, partitions);
    shards.get(0).rows().maintain(store);
    CacheWatcher.Home side = new CacheWatcher.Home(home.loop(), caches, store, this::advance);
    for (EvictionPorts shard : shards) {
      CacheWatcher watcher = new CacheWatcher(shard, partitions, side);
      watchers.add(watcher);
      shard.rows().listen(watcher);
      shard.rows().listen(shard.reader());
    }
  }

  @Override
  public void start() {
    // Epoch 0 has no caches.
    if (home.ring().keyspaceChange().epoch() > 0) {
      store.deleteLeftovers();
    }
    onRing();
  }

  @Override
  public void onRing() {
    Keyspaces latest = home.ring().keyspaces().declared();
    PrefixMap<Boolean> agreed = home.ring().sites().evictable();
    if (isAllowed() && !(Objects.equals(latest, keyspaces) && Objects.equals(agreed, evictable))) {
      evictable = agreed;
      keyspaces = latest;
      follow(latest, agreed);
    }
    if (!isTicking && latest.all().stream().anyMatch(Keyspace::isCache)) {
      isTicking = true;
      home.loop().schedule(TICK_MILLIS, this::tick);
    }
  }

  /** A node can hear of a cache just before it may send the messages for it. */
  private boolean isAllowed() {
    return home.ring().clusterVersion() >= KeyspaceOptions.SINCE;
  }

  private void follow(Keyspaces latest, PrefixMap<Boolean> agreed) {
    Collection<Cache> before = caches.all();
    caches.update(latest, agreed);
    for (Cache cache : before) {
      if (!caches.all().contains(cache)) {
        cache.retire();
        if (!passes.containsKey(cache)) {
          cache.queue.clear();
        }
      }
    }
    List<Cache> added = caches.all().stream().filter(cache -> !before.contains(cache)).toList();
    if (!added.isEmpty()) {
      watchers.forEach(watcher -> watcher.survey(added));
    }
  }

  private void tick() {
    isTicking = false;
    onRing();
    reports.send(caches.references());
    advance();
    throttle.onTick();
  }

  private void advance() {
    throttle.update();
    if (isBatchRunning) {
      return;
    }
    for (Cache cache : caches.all()) {
      if (cache.isReady()
          && home.nanos() >= cache.restsUntilNanos
          && (cache.isOverLimit() || cache.isMostlyObsolete())) {
        passes.computeIfAbsent(cache, any -> new EvictionPass(cache, home, store, victims));
      }
    }
    if (!passes.isEmpty()) {
      EvictionPass pass = passes.values().iterator().next();
      isBatchRunning = true;
      pass.runBatch(() -> onBatchEnded(pass));
    }
  }

  private void onBatchEnded(EvictionPass pass) {
    isBatchRunning = false;
    passes.remove(pass.cache);
    if (pass.hasMore()) {
      passes.put(pass.cache, pass);
    } else {
      pass.end();
    }
    home.loop().execute(this::advance);
  }

  @Override
  public boolean onMessage(NodeName from, Message message) {
    if (message instanceof Evict asked && isAllowed()) {
      victims.onEvict(from, asked);
    } else if (message instanceof KeysRead told) {
      told.positions().forEach(caches.references()::set);
      if (from.equals(home.self()) && home.ring().table() != null) {
        // The site port has passed on the report of another site.
        reports.tellOwners(told.positions());
      }
    } else if (message instanceof Overfull told) {
      throttle.onOverfull(told);
    }
    return message instanceof CacheMessage;
  }

  @Override
  public boolean isCached(EntryId key) {
    return caches.of(key) != null;
  }

  @Override
  public void onRead(List<? extends EntryId> keys) {
    for (int i = 0; i < keys.size(); i++) {
      Cache cache = caches.of(keys.get(i));
      if (cache != null) {
        cache.references.set(keys.get(i).position());
        reports.onRead(keys.get(i).position());
      }
    }
  }

  @Override
  public void onLookedUp(Key key, boolean exists) {
    Cache cache = caches.of(key);
    if (cache != null) {
      (exists ? cache.hits : cache.misses).inc();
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
