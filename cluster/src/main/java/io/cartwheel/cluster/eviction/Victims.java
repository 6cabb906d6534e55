package io.cartwheel.cluster.eviction;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.environment.Countdown;
import io.cartwheel.cluster.message.CacheMessage.Evict;
import io.cartwheel.cluster.message.CacheMessage.EvictEnded;
import io.cartwheel.cluster.message.CacheMessage.Victim;
import io.cartwheel.cluster.message.CacheMessage.Victim.Fate;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.FanOut;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Takes batches of keys to the shards that hold them and to the nodes that coordinate them. Called,
 * and calls back, on the home shard's loop.
 */
final class Victims {
  /** A silent coordinator holds up the eviction of other keys for this long. */
  private static final int PATIENCE_MILLIS = 250;

  private interface ShardWork<T> {
    void run(EvictionPorts shard, List<T> items, Countdown parts);
  }

  private final List<EvictionPorts> shards;
  private final Shard home;
  private final int partitions;
  private final Counter evicted;

  Victims(List<EvictionPorts> shards, int partitions, Counter evicted) {
    this.shards = shards;
    this.home = shards.get(0).shard();
    this.partitions = partitions;
    this.evicted = evicted;
  }

  /**
   * Compares the candidates with this node's rows. One call at a time.
   *
   * @param measuredBytes each shard measures its collections among them up to about this much
   */
  void check(Cache cache, List<Candidate> candidates, long measuredBytes, Runnable done) {
    ShardWork<Candidate> work =
        (shard, own, parts) -> {
          Runnable ended = parts.add();
          Candidate.check(
              shard,
              cache.deleted.get(shard.shard().index()),
              own,
              measuredBytes == 0
                  ? ended
                  : () -> Candidate.measure(shard, own, measuredBytes, ended));
        };
    onShards(candidates, one -> one.entry.key(), work, done);
  }

  /**
   * Asks each victim's coordinator to evict it. Any of them may fail.
   *
   * @param done told how many were obsolete there
   */
  void evict(List<Victim> victims, IntConsumer done) {
    Ring ring = home.ring();
    Map<NodeName, List<Victim>> byCoordinator = new TreeMap<>();
    for (Victim victim : victims) {
      NodeName node = ring.choice().evictor(ring.ownersOf(victim.key()));
      byCoordinator.computeIfAbsent(node, any -> new ArrayList<>()).add(victim);
    }
    FanOut.of(home, EvictEnded.class, result -> onEvicted(result, done))
        .askAll(
            byCoordinator.keySet(),
            node -> id -> new Evict(id, Objects.requireNonNull(byCoordinator.get(node))),
            PATIENCE_MILLIS);
  }

  private void onEvicted(FanOut.Result<EvictEnded> result, IntConsumer done) {
    int obsolete = result.answers().values().stream().mapToInt(EvictEnded::obsolete).sum();
    if (result.failures().containsValue(CallGroup.Failure.NOT_SENT)) {
      // The link needs a turn to drain before the next batch.
      home.loop().schedule(0, () -> done.accept(obsolete));
    } else {
      done.accept(obsolete);
    }
  }

  /** A node, perhaps this one, takes this node for the victims' coordinator. */
  void onEvict(NodeName from, Evict asked) {
    AtomicInteger obsolete = new AtomicInteger();
    ShardWork<Victim> work =
        (shard, own, parts) -> {
          for (Victim victim : own) {
            Runnable ended = parts.add();
            shard
                .coordinator()
                .accept(
                    victim,
                    fate -> {
                      evicted.inc(fate == Fate.EVICTED ? 1 : 0);
                      obsolete.addAndGet(fate == Fate.OBSOLETE ? 1 : 0);
                      if (fate != Fate.FAILED) {
                        repairFallback(shard, from, victim.key());
                      }
                      ended.run();
                    });
          }
        };
    onShards(
        asked.victims(),
        Victim::key,
        work,
        () -> home.send(from, new EvictEnded(asked.id(), obsolete.get())));
  }

  /**
   * Sends a victim's tombstone to an asker that keeps the key only as a hint. Neither replication
   * nor anti-entropy is sure to reach that copy, and its owner may refuse it for days.
   */
  private static void repairFallback(EvictionPorts ports, NodeName asker, Key key) {
    Shard shard = ports.shard();
    Owners owners = shard.ring().ownersOf(key);
    if (owners.isKeeper(asker) || asker.equals(shard.self())) {
      return;
    }
    long readTime = shard.hybrid().now();
    ports
        .rows()
        .read(
            key,
            stored -> {
              Row row = stored.row();
              if (!row.isEmpty() && !RowNews.hasValueBeside(row, Row.EMPTY)) {
                shard
                    .calls()
                    .tell(
                        asker,
                        id ->
                            new Merge(
                                id,
                                owners.partition(),
                                owners.epoch(),
                                key,
                                row,
                                readTime,
                                false,
                                null,
                                false));
              }
            });
  }

  private <T> void onShards(
      List<T> items, Function<T, Key> keyOf, ShardWork<T> work, Runnable done) {
    Map<Integer, List<T>> byShard = new TreeMap<>();
    for (T item : items) {
      int index = Share.shardOf(keyOf.apply(item).partition(partitions), shards.size());
      byShard.computeIfAbsent(index, any -> new ArrayList<>()).add(item);
    }
    Countdown all = new Countdown();
    byShard.forEach((index, own) -> {
      EvictionPorts shard = shards.get(index);
      Runnable ended = all.add();
      Countdown parts = new Countdown();
      shard
          .shard()
          .loop()
          .execute(() -> {
            work.run(shard, own, parts);
            parts.whenEnded(() -> home.loop().execute(ended));
          });
    });
    all.whenEnded(done);
  }
}
