package io.cartwheel.cluster.coordinate.walk;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.PartitionSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Answers the requests for a count of one turn with one {@link CountOperation}, which begins after
 * they have all arrived. On the shard's loop only.
 */
@NullMarked
public final class SharedCounts {
  private final RequestShard shard;
  private final Map<PartitionSet, List<Consumer<Result<List<KeyCount>>>>> waiting =
      new LinkedHashMap<>();

  public SharedCounts(RequestShard shard) {
    this.shard = shard;
  }

  public void count(PartitionSet partitions, Consumer<Result<List<KeyCount>>> done) {
    if (waiting.isEmpty()) {
      shard.loop().atTurnEnd(EventLoop.Phase.STAMP, this::startAll);
    }
    waiting.computeIfAbsent(partitions, _ -> new ArrayList<>()).add(done);
  }

  private void startAll() {
    var all = new LinkedHashMap<>(waiting);
    waiting.clear();
    all.forEach((partitions, callers) ->
        new CountOperation(shard, partitions, count -> callers.forEach(done -> done.accept(count)))
            .start());
  }
}
