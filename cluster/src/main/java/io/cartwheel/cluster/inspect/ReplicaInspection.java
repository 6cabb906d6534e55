package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.conflicts.ConflictIndex;
import io.cartwheel.cluster.replica.hints.HintTable;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/** Looks into a member's rows and hints. */
@NullMarked
public record ReplicaInspection(List<Shard> shards, ReplicaService replica, int partitions)
    implements InspectedReplica {
  @Override
  public long conflictCount(IntPredicate wanted) {
    return indexes().stream().mapToLong(index -> index.count(wanted)).sum();
  }

  private List<ConflictIndex> indexes() {
    return shards.stream().map(shard -> replica.conflicts(shard.index())).toList();
  }

  @Override
  public void hintCounts(Consumer<SortedMap<NodeName, Long>> done) {
    countHints(0, new TreeMap<>(), done);
  }

  private void countHints(
      int shard, SortedMap<NodeName, Long> counts, Consumer<SortedMap<NodeName, Long>> done) {
    if (shard == shards.size()) {
      done.accept(counts);
      return;
    }
    HintTable hints = replica.hints(shard).table();
    shards
        .get(shard)
        .loop()
        .execute(() -> {
          hints.targets().forEach(to -> counts.merge(to, (long) hints.count(to), Long::sum));
          countHints(shard + 1, counts, done);
        });
  }

  @Override
  public void answerConflicts(ByteReader question, Consumer<byte[]> reply) {
    ConflictListing.answer(shards.getFirst(), indexes(), question, reply);
  }

  @Override
  public void answerKey(ByteReader question, Consumer<byte[]> reply) {
    Key key = KeyInspection.readQuestion(question);
    int shard = Share.shardOf(key.partition(partitions), shards.size());
    shards.get(shard).loop().execute(() -> KeyInspection.answer(replica, shard, key, reply));
  }
}
