package io.cartwheel.cluster.coordinate;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of a node. Hands each request to the shard of its partition (the partition modulo
 * the number of shards), on that shard's loop. Safe for use by all threads.
 */
public final class ShardedCoordinator implements Coordinator {
  private final List<CoordinatorShard> shards;
  private final Ring ring;
  private final HybridClock clock;
  private final AtomicInteger nextHome = new AtomicInteger();

  /**
   * @param shards in order of their indices
   */
  public ShardedCoordinator(List<CoordinatorShard> shards, Ring ring, HybridClock clock) {
    this.shards = List.copyOf(shards);
    this.ring = ring;
    this.clock = clock;
  }

  /** What a read shows if this node can tell alone and at once; null if {@link #get} has to. */
  @Nullable Reading tryLocalRead(GetRequest request) {
    return shardOf(request.entry()).tryLocalRead(request);
  }

  /**
   * Stops all shards, as {@link CoordinatorShard#stop}.
   *
   * @param ended run on the loop of one of them
   */
  void stop(long deadlineNanos, Runnable ended) {
    AtomicInteger left = new AtomicInteger(shards.size());
    Runnable onEnded =
        () -> {
          if (left.decrementAndGet() == 0) {
            ended.run();
          }
        };
    for (CoordinatorShard shard : shards) {
      shard.loop().execute(() -> shard.stop(deadlineNanos, onEnded));
    }
  }

  @Override
  public void get(GetRequest request, Consumer<Result<Reading>> done) {
    CoordinatorShard shard = shardOf(request.entry());
    onLoopOf(shard, () -> shard.get(request, done));
  }

  @Override
  public void expect(List<Key> keys) {
    if (shards.size() == 1) {
      shards.get(0).expect(keys);
      return;
    }
    // With many shards, each would have too few of the keys.
    List<Key> own = new ArrayList<>(keys.size());
    for (int index = 0; index < shards.size() && shards.size() < keys.size(); index++) {
      for (int i = 0; i < keys.size(); i++) {
        if (shardOf(keys.get(i)) == shards.get(index)) {
          own.add(keys.get(i));
        }
      }
      shards.get(index).expect(own);
      own.clear();
    }
  }

  @Override
  public <R> void query(QueryRequest<R> request, Consumer<Result<R>> done) {
    CoordinatorShard shard = shardOf(request.keys().get(0));
    onLoopOf(shard, () -> shard.query(request, done));
  }

  @Override
  public <R> void write(WriteRequest<R> request, Consumer<Result<R>> done) {
    List<? extends EntryId> entries = request.entries();
    if (entries.size() > 1 && entries.stream().distinct().count() < entries.size()) {
      throw new IllegalArgumentException("duplicate entries");
    }
    CoordinatorShard shard = shardOf(entries.get(0));
    if (shard.loop().inLoop()) {
      shard.write(request, done);
    } else {
      shard.loop().handOver(() -> shard.write(request, done));
    }
  }

  @Override
  public void scan(ScanRequest request, Consumer<Result<ScanPage>> done) {
    CoordinatorShard home = anyShard();
    onLoopOf(home, () -> home.scan(request, done));
  }

  @Override
  public void countKeys(PartitionSet partitions, Consumer<Result<List<KeyCount>>> done) {
    CoordinatorShard home = anyShard();
    onLoopOf(home, () -> home.countKeys(partitions, done));
  }

  @Override
  public void randomKey(
      int database, PartitionSet partitions, Consumer<Result<byte @Nullable []>> done) {
    CoordinatorShard home = anyShard();
    onLoopOf(home, () -> home.randomKey(this, database, partitions, done));
  }

  @Override
  public void copies(CopiesRequest request, Consumer<Result<Copies>> done) {
    CoordinatorShard home = anyShard();
    onLoopOf(home, () -> home.copies(request, done));
  }

  @Override
  public Keyspace keyspaceOf(Key key) {
    return ring.keyspaces().of(key);
  }

  @Override
  public int copiesOf(Key key) {
    return ring.table() == null ? 0 : ring.ownersOf(key).copies();
  }

  @Override
  public long nowMillis() {
    return clock.expiry().nowMillis();
  }

  private CoordinatorShard shardOf(EntryId entry) {
    PartitionTable table = ring.table();
    // Without a table, any shard answers that this node is not serving yet.
    return shards.get(table == null ? 0 : Share.shardOf(table.partitionOf(entry), shards.size()));
  }

  private CoordinatorShard anyShard() {
    return shards.get(Math.floorMod(nextHome.getAndIncrement(), shards.size()));
  }

  private static void onLoopOf(CoordinatorShard shard, Runnable task) {
    EventLoop loop = shard.loop();
    if (loop.inLoop()) {
      task.run();
    } else {
      loop.handOver(task);
    }
  }
}
