package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Follows the rows of one shard: counts their bytes, and hands the keys to the home shard for their
 * queues. A survey finds the rows that were stored before a cache began. On the shard's loop only.
 */
final class CacheWatcher implements RowStore.Listener {
  private record Found(Cache cache, QueuedKey key) {}

  /**
   * The home shard's side.
   *
   * @param onGrown run on its loop after keys have been queued
   */
  record Home(EventLoop loop, Caches caches, SegmentStore store, Runnable onGrown) {}

  private final Shard shard;
  private final RowSurvey survey;
  private final Consumer<Key> onDead;
  private final int partitions;
  private final Home home;
  private List<Found> written = new ArrayList<>();

  CacheWatcher(EvictionPorts ports, int partitions, Home home) {
    this.shard = ports.shard();
    this.survey = ports.survey();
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
    long bytesBefore = QueuedKey.bytesOf(id, before.row());
    long bytesAfter = QueuedKey.bytesOf(id, after.row());
    cache.size.onChanged(id, bytesBefore, bytesAfter);
    if (id instanceof Key key) {
      cache.references.clear(key.position());
      boolean isQueued = bytesBefore > 0 && before.row().latestTime() == after.row().latestTime();
      if (bytesAfter > 0 && !isQueued) {
        if (written.isEmpty()) {
          shard.loop().atTurnEnd(EventLoop.Phase.FLUSH, this::handOver);
        }
        written.add(new Found(cache, QueuedKey.of(key, after.row())));
      } else if (bytesAfter == 0 && !after.row().isEmpty()) {
        onDead.accept(key);
      }
    }
  }

  private void handOver() {
    List<Found> batch = written;
    written = new ArrayList<>();
    home.loop.execute(
        () -> {
          batch.forEach(found -> found.cache.addWritten(found.key));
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
      if (bytes > 0) {
        cache.size.onChanged(id, 0, bytes);
        if (id instanceof Key key) {
          slice.add(new Found(cache, QueuedKey.of(key, row)));
        }
      } else if (id instanceof Key key) {
        dead.add(key);
      }
    }

    @Override
    public void afterSlice(Runnable next) {
      dead.forEach(onDead);
      dead.clear();
      if (slice.isEmpty()) {
        next.run();
        return;
      }
      home.loop.execute(
          () -> {
            slice.forEach(found -> found.cache.addSurveyed(found.key));
            slice.clear();
            home.store.whenStored(() -> shard.loop().execute(next));
          });
    }

    @Override
    public void complete() {}
  }
}
