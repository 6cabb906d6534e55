package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.load.ParallelLocks;
import io.cartwheel.cluster.coordinate.transaction.execute.schedule.SharedBatch.Part;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Starts the new batches of one turn, or of one wait of {@link BatchPacing}, and combines those
 * that would send messages to the same nodes into a {@link SharedBatch}. On its shard's loop only.
 */
@NullMarked
final class BatchSharing {
  /** For each part of a split batch, so many later ones share less. That bounds the wasted work. */
  private static final int BACKOFF_FACTOR = 16;

  /** A batch that spans owner sets takes a third round trip, which must save so many batches. */
  private static final int SPANNED_ROUTES = 4;

  /** A transaction that declares more keys has enough to fill its own messages. */
  private static final int MAX_KEYS = 16;

  /**
   * What the parts of a shared batch have in common.
   *
   * @param owners none for a batch that spans owner sets
   */
  private record Route(Set<NodeName> owners, Keyspace keyspace, int w) {
    boolean isSpanning() {
      return owners.isEmpty();
    }

    Route spanning() {
      return new Route(Set.of(), keyspace, w);
    }
  }

  private final ExecutorShard executor;
  private final RequestShard shard;
  private final BatchPacing pacing;
  private final List<Supplier<Part>> gathered = new ArrayList<>();
  private long partsToRunAlone;

  /** A spanning batch can fail where smaller ones would not, for example by its record's size. */
  private long partsNotToSpan;

  BatchSharing(ExecutorShard executor) {
    this.executor = executor;
    this.shard = executor.shard();
    this.pacing = new BatchPacing(shard, this::startGathered);
  }

  void startAtTurnEnd(Supplier<Part> part) {
    gathered.add(part);
    pacing.onWaiting(gathered.size());
  }

  private void startGathered() {
    List<Supplier<Part>> all = List.copyOf(gathered);
    gathered.clear();
    boolean mayShare = (all.size() > 1 || shard.role().savesPackets()) && partsToRunAlone == 0;
    Map<Route, List<Part>> byRoute = new LinkedHashMap<>();
    for (Supplier<Part> next : all) {
      Part part = next.get();
      Route route = mayShare ? routeOf(part.members()) : null;
      if (route == null) {
        batchOf(part).start();
      } else {
        byRoute.computeIfAbsent(route, any -> new ArrayList<>()).add(part);
      }
    }
    boolean savesBatches =
        byRoute.size() >= SPANNED_ROUTES || byRoute.keySet().stream().anyMatch(Route::isSpanning);
    if (savesBatches && executor.pace().areOwnersBusy()) {
      byRoute = joinOwnerSets(byRoute);
    }
    partsToRunAlone = Math.max(0, partsToRunAlone - all.size());
    partsNotToSpan = Math.max(0, partsNotToSpan - all.size());
    byRoute.forEach(this::startInPortions);
  }

  private Map<Route, List<Part>> joinOwnerSets(Map<Route, List<Part>> byRoute) {
    Map<Route, List<Part>> joined = new LinkedHashMap<>();
    byRoute.forEach((route, parts) ->
        joined
            .computeIfAbsent(maySpan(route) ? route.spanning() : route, any -> new ArrayList<>())
            .addAll(parts));
    return joined;
  }

  /**
   * Only the round that fetches keys with their locks can leave those of a late owner behind. Keys
   * that this node owns take no such round.
   */
  private boolean maySpan(Route route) {
    return partsNotToSpan == 0
        && !route.owners.contains(shard.self())
        && !executor.pace().isAnyAlwaysLate(route.owners, shard.time().machineNanos());
  }

  /**
   * Null unless all members are short transactions on a few keys, which are likely to be locked at
   * once.
   */
  private @Nullable Route routeOf(List<BatchMember<?>> members) {
    int w = members.get(0).request().w();
    Set<Key> keys = new LinkedHashSet<>();
    for (BatchMember<?> member : members) {
      TransactionRequest<?> request = member.request();
      if (request.keys().isEmpty()
          || request.keys().size() > MAX_KEYS
          || request.thread() != null
          || request.w() != w) {
        return null;
      }
      keys.addAll(request.keys());
    }
    if (executor.contention().isAnyContended(keys, shard.time().machineNanos())) {
      return null;
    }
    Route route = null;
    for (Key key : keys) {
      Route next = routeOf(key, w);
      route = route == null || next == null ? next : common(route, next);
      if (route == null) {
        return null;
      }
    }
    return route;
  }

  private @Nullable Route routeOf(Key name, int w) {
    KeyReplicas key = KeyReplicas.of(shard.ring(), name);
    boolean isShareable =
        ParallelLocks.arePossible(shard.ring(), key)
            && (key.owners().ownPlace() < 0 || shard.freshness().isSurelyCurrent(key.partition()));
    return isShareable
        ? new Route(new TreeSet<>(key.owners().committed()), key.keyspace(), w)
        : null;
  }

  /** Keys with different owners mostly take three round trips anyway, so they span at any load. */
  private @Nullable Route common(Route one, Route other) {
    if (one.equals(other)) {
      return one;
    }
    return one.keyspace.equals(other.keyspace) && maySpan(one) && maySpan(other)
        ? one.spanning()
        : null;
  }

  private void startInPortions(Route route, List<Part> parts) {
    Threshold maxMembers = shard.thresholds().get(ClusterThreshold.BATCH_MEMBERS);
    int from = 0;
    int members = 0;
    for (int i = 0; i < parts.size(); i++) {
      int more = weightOf(parts.get(i));
      if (i > from && maxMembers.isExceededBy(members + more)) {
        start(route, parts.subList(from, i));
        from = i;
        members = 0;
      }
      members += more;
    }
    start(route, parts.subList(from, parts.size()));
  }

  /** A member with many keys counts as several, so that the record still fits one chunk. */
  private static int weightOf(Part part) {
    int weight = 0;
    for (BatchMember<?> member : part.members()) {
      weight += Math.ceilDiv(member.request().keys().size(), TransactionRequest.MAX_SHARED_KEYS);
    }
    return weight;
  }

  private void start(Route route, List<Part> parts) {
    Runnable onLoaded = pacing.beginRound();
    if (parts.size() == 1) {
      Batch alone = batchOf(parts.get(0));
      alone.afterLoading(onLoaded);
      alone.start();
    } else {
      new SharedBatch(
              executor, parts, route.isSpanning(), onLoaded, () -> backOff(route, parts.size()))
          .start();
    }
  }

  private Batch batchOf(Part part) {
    return new Batch(executor, part.members(), Batch.NO_FAULT, part.lane());
  }

  private void backOff(Route route, long splitParts) {
    if (route.isSpanning()) {
      partsNotToSpan += BACKOFF_FACTOR * splitParts;
    } else {
      partsToRunAlone += BACKOFF_FACTOR * splitParts;
    }
  }
}
