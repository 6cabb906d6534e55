package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.elements.ElementShard;
import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Follows the rows of one shard: counts their bytes, and hands the keys to the home shard for their
 * queues. A survey finds the rows that were stored before a cache began. On the shard's loop only.
 */
final class CacheWatcher implements RowListener {
  /**
   * The clock is divided into periods of this length. A key's writes in one period are one use, and
   * none in the period of its creation: these fill a collection and set its expiry.
   */
  private static final long PERIOD_MILLIS = 1_000;

  private record Found(Cache cache, KeyQueue queue, QueuedKey key) {}

  /**
   * The home shard's side.
   *
   * @param onGrown run on its loop after keys have been queued
   */
  record Home(EventLoop loop, Caches<Cache> caches, SegmentStore store, Runnable onGrown) {}

  private final Shard shard;
  private final RowSurvey survey;
  private final ElementShard elements;
  private final Consumer<Key> onDead;
  private final int partitions;
  private final Home home;
  private List<Found> written = new ArrayList<>();

  CacheWatcher(EvictionPorts ports, int partitions, Home home) {
    this.shard = ports.shard();
    this.survey = ports.survey();
    this.elements = ports.elements();
    this.onDead = ports.onDead();
    this.partitions = partitions;
    this.home = home;
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    Cache cache = home.caches.of(id);
    if (cache == null || id.partition(partitions) >= cache.countedBelow[shard.index()]) {
      return;
    }
    cache.size.onChanged(shard.index(), id, before.row(), after.row());
    if (id instanceof Key key) {
      onKeyChanged(cache, key, before.row(), after.row());
    }
  }

  @Override
  public boolean needsElements(Key key) {
    return home.caches.of(key) != null;
  }

  private void onKeyChanged(Cache cache, Key key, Row before, Row after) {
    boolean hadValue = QueuedKey.bytesOf(key, before) > 0;
    if (QueuedKey.bytesOf(key, after) == 0) {
      if (hadValue) {
        onRemoved(cache, key.position(), before);
      }
      if (!after.isEmpty()) {
        onDead.accept(key);
      }
    } else if (!hadValue) {
      cache.counts.reset(key.position(), cache.ghosts.remove(key.position()));
      enqueue(new Found(cache, cache.probation, QueuedKey.of(key, after)));
    } else if (QueuedKey.versionOf(before) != QueuedKey.versionOf(after)) {
      if (periodOf(after) > periodOf(before)) {
        cache.counts.addUse(key.position());
      }
      enqueue(new Found(cache, cache.probation, QueuedKey.of(key, after)));
    }
    Frontier floor = after.elements().floor();
    if (QueuedKey.hasElements(before)
        && floor.covers(before.elements().written())
        && !elements.isPacked(key)) {
      cache.deleted.get(shard.index()).add(key, floor);
    }
  }

  private static long periodOf(Row row) {
    return HybridClock.millisOf(QueuedKey.versionOf(row)) / PERIOD_MILLIS;
  }

  /** Every replica sees a removal, whichever has chosen the victim. */
  private void onRemoved(Cache cache, long position, Row row) {
    if (!row.mayExpire() || row.liveCount(shard.hybrid().expiry().nowMillis()) > 0) {
      cache.ghosts.add(position, cache.counts.isProtected(position));
    }
    cache.counts.reset(position, false);
  }

  void onCollectionExpired(Key key, Row row) {
    Cache cache = home.caches.of(key);
    if (cache != null) {
      enqueue(new Found(cache, cache.expired, QueuedKey.of(key, row)));
    }
  }

  private void enqueue(Found found) {
    if (written.isEmpty()) {
      shard.loop().atTurnEnd(EventLoop.Phase.FLUSH, this::handOver);
    }
    written.add(found);
  }

  private void handOver() {
    List<Found> batch = written;
    written = new ArrayList<>();
    home.loop.execute(() -> {
      batch.forEach(found -> found.cache.add(found.queue, found.key));
      home.onGrown.run();
    });
  }

  /** Reads all rows of the shard for these new caches; from any thread. */
  void survey(List<Cache> caches) {
    shard.loop().execute(() -> new Survey(caches).showFrom(0));
  }

  private final class Survey implements RowSurvey.Surveyor, RowSurvey.Summary {
    private final List<Cache> caches;
    private final List<Found> slice = new ArrayList<>();
    private final List<Key> dead = new ArrayList<>();

    /** The floors of the keys in this slice that have elements below them. */
    private final Map<Key, Frontier> unswept = new LinkedHashMap<>();

    /** Of the last key, whose elements follow it. */
    private Frontier floor = Frontier.EMPTY;

    Survey(List<Cache> caches) {
      this.caches = caches;
    }

    void showFrom(int place) {
      if (place < shard.share().size(partitions) && !caches.stream().allMatch(Cache::isRetired)) {
        survey.show(shard.share().partitionAt(place), List.of(this), () -> showFrom(place + 1));
      } else {
        home.loop.execute(() -> caches.forEach(Cache::onShardSurveyed));
      }
    }

    @Override
    public RowSurvey.Summary begin(int partition) {
      caches.forEach(cache -> cache.countedBelow[shard.index()] = partition + 1);
      return this;
    }

    @Override
    public void add(EntryId id, Row row) {
      Cache cache = home.caches.of(id);
      long bytes = QueuedKey.bytesOf(id, row);
      if (cache == null || !caches.contains(cache)) {
        return;
      }
      cache.size.onChanged(shard.index(), id, Row.EMPTY, row);
      if (id instanceof Key key) {
        floor = row.elements().floor();
        if (bytes > 0) {
          slice.add(new Found(cache, cache.probation, QueuedKey.of(key, row)));
        } else {
          dead.add(key);
        }
      } else if (bytes > 0 && row.context().isCoveredBy(floor)) {
        unswept.put(Key.of(id), floor);
      }
    }

    @Override
    public void afterSlice(Runnable next) {
      dead.forEach(onDead);
      dead.clear();
      unswept.forEach(this::onUnswept);
      unswept.clear();
      if (slice.isEmpty()) {
        next.run();
        return;
      }
      home.loop.execute(() -> {
        slice.forEach(found -> found.cache.addSurveyed(found.key));
        slice.clear();
        home.store.whenStored(() -> shard.loop().execute(next));
      });
    }

    private void onUnswept(Key key, Frontier below) {
      Cache cache = home.caches.of(key);
      if (cache != null) {
        cache.deleted.get(shard.index()).add(key, below);
      }
    }

    @Override
    public void complete() {}
  }
}
