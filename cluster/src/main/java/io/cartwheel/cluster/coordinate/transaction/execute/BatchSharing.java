package io.cartwheel.cluster.coordinate.transaction.execute;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.SharedBatch.Part;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Starts the new batches of one turn, and combines those that would send the same messages to the
 * same nodes into a {@link SharedBatch}. On its shard's loop only.
 */
@NullMarked
final class BatchSharing {
  /** For each part of a split batch, so many later ones run alone. That bounds the wasted work. */
  private static final int BACKOFF_FACTOR = 16;

  /**
   * What the parts of a shared batch have in common, so that a faulty node affects all of them
   * alike.
   */
  private record Route(Set<NodeName> owners, Keyspace keyspace, int w) {}

  private final ExecutorShard executor;
  private final RequestShard shard;
  private final List<Supplier<Part>> gathered = new ArrayList<>();
  private long partsToRunAlone;

  BatchSharing(ExecutorShard executor) {
    this.executor = executor;
    this.shard = executor.shard();
  }

  void startAtTurnEnd(Supplier<Part> part) {
    gathered.add(part);
    if (gathered.size() == 1) {
      shard.loop().atTurnEnd(EventLoop.Phase.STAMP, this::startGathered);
    }
  }

  private void startGathered() {
    List<Supplier<Part>> all = List.copyOf(gathered);
    gathered.clear();
    boolean mayShare =
        all.size() > 1 && partsToRunAlone == 0 && shard.ring().isActive(Feature.TRY_LOCK);
    partsToRunAlone = Math.max(0, partsToRunAlone - all.size());
    Map<Route, List<Part>> byRoute = new LinkedHashMap<>();
    for (Supplier<Part> next : all) {
      Part part = next.get();
      Route route = mayShare ? routeOf(part.members()) : null;
      if (route == null) {
        start(List.of(part));
      } else {
        byRoute.computeIfAbsent(route, any -> new ArrayList<>()).add(part);
      }
    }
    byRoute.values().forEach(this::startInPortions);
  }

  /**
   * Null unless all members are short transactions on one key, which is likely to be locked at
   * once.
   */
  private @Nullable Route routeOf(List<Member<?>> members) {
    TransactionRequest<?> first = members.get(0).request();
    for (Member<?> member : members) {
      TransactionRequest<?> request = member.request();
      if (request.keys().size() != 1 || request.thread() != null || request.w() != first.w()) {
        return null;
      }
    }
    KeyReplicas key = KeyReplicas.of(shard.ring(), first.keys().get(0));
    boolean isShareable =
        !key.keyspace().isLinearizable()
            && ParallelLocks.arePossible(shard.ring(), key)
            && (key.owners().ownPlace() < 0 || shard.freshness().isSurelyCurrent(key.partition()))
            && !executor.contention().isAnyContended(first.keys(), shard.time().machineNanos());
    return isShareable
        ? new Route(new TreeSet<>(key.owners().committed()), key.keyspace(), first.w())
        : null;
  }

  private void startInPortions(List<Part> parts) {
    int from = 0;
    int members = 0;
    for (int i = 0; i < parts.size(); i++) {
      int more = parts.get(i).members().size();
      if (executor
          .shard()
          .thresholds()
          .get(ClusterThreshold.BATCH_MEMBERS)
          .isExceededBy(members + more)) {
        start(parts.subList(from, i));
        from = i;
        members = 0;
      }
      members += more;
    }
    start(parts.subList(from, parts.size()));
  }

  private void start(List<Part> parts) {
    if (parts.size() == 1) {
      new Batch(executor, parts.get(0).members(), Batch.NO_FAULT, parts.get(0).lane()).start();
    } else {
      new SharedBatch(
              executor, parts, () -> partsToRunAlone += (long) BACKOFF_FACTOR * parts.size())
          .start();
    }
  }
}
