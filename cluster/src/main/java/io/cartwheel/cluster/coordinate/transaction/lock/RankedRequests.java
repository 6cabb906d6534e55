package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.ReservationMessages.KeepRank;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.message.TransactionMessages.Wound;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.KeyLocks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The owner's side of {@link io.cartwheel.cluster.coordinate.operation.RequestRank}. A rank takes
 * part in wound-wait like an attempt of its age, but locks nothing: any number of plain requests
 * pass together once the older attempts have ended. A timer ends each rank, and no safety depends
 * on it. On the shard's loop only.
 */
@NullMarked
final class RankedRequests {
  /** Further requests keep no rank while those of a shard take so much memory. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int ENTRY_BYTES = 256;

  private record Rank(long age, NodeName from) {}

  private record Kept(List<Key> keys, EventLoop.Timer expiry) {}

  private record Line(TreeSet<Rank> ranks, DeferredRequests deferred) {}

  private static final Comparator<Rank> BY_AGE =
      Comparator.comparingLong(Rank::age).thenComparing(Rank::from);

  private final RequestShard shard;

  // Neither map is iterated over.
  private final Map<Rank, Kept> kept = new HashMap<>();
  private final Map<Key, Line> lines = new HashMap<>();
  private long bytes;

  RankedRequests(RequestShard shard) {
    this.shard = shard;
  }

  void onKeep(NodeName from, KeepRank told) {
    Rank rank = new Rank(told.age(), from);
    Kept before = kept.get(rank);
    if (told.holdMillis() == 0) {
      end(rank);
    } else if (before != null) {
      before.expiry.cancel();
      hold(rank, before.keys, told.holdMillis());
    } else if (bytes + bytesOf(told.keys()) <= MAX_BYTES) {
      bytes += bytesOf(told.keys());
      told.keys().forEach(key -> lines.computeIfAbsent(key, any -> newLine()).ranks.add(rank));
      hold(rank, told.keys(), told.holdMillis());
    }
  }

  private Line newLine() {
    return new Line(new TreeSet<>(BY_AGE), new DeferredRequests(shard));
  }

  /** A younger holder may be held off at another owner, and would wait there for the request. */
  private void hold(Rank rank, List<Key> keys, int holdMillis) {
    long millis = Math.min(holdMillis, shard.settings().longestAttemptMillis());
    kept.put(rank, new Kept(keys, shard.loop().schedule(millis, () -> end(rank))));
    for (Key key : keys) {
      KeyLocks.Lock lock = shard.locks().get(key);
      if (lock != null && lock.holder().age() > rank.age) {
        shard.calls().tell(lock.holder().executor(), id -> new Wound(id, lock.holder().id()));
      }
    }
  }

  private void end(Rank rank) {
    Kept ended = kept.remove(rank);
    if (ended == null) {
      return;
    }
    ended.expiry.cancel();
    bytes -= bytesOf(ended.keys);
    List<Line> advanced = new ArrayList<>();
    for (Key key : ended.keys) {
      Line line = lines.get(key);
      if (line == null) {
        continue;
      }
      if (line.ranks.first().equals(rank)) {
        advanced.add(line);
      }
      line.ranks.remove(rank);
      if (line.ranks.isEmpty()) {
        lines.remove(key);
      }
    }
    advanced.forEach(line -> line.deferred.resume());
  }

  /** Whether a plain request that is older than the attempt waits for the key. */
  boolean holdsOff(Lock asked) {
    Line line = lines.isEmpty() ? null : lines.get(asked.key());
    return line != null && line.ranks.first().age < asked.attempt().age();
  }

  /** As {@link DeferredRequests#add}, for a request that a rank {@link #holdsOff}. */
  void defer(LockRequest request, Runnable retry) {
    Objects.requireNonNull(lines.get(request.asked.key())).deferred.add(request, retry);
  }

  private static long bytesOf(List<Key> keys) {
    return ENTRY_BYTES
        + keys.stream().mapToLong(key -> (long) ENTRY_BYTES + key.bytes().length).sum();
  }
}
