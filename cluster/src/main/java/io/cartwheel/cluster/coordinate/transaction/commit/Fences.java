package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.shard.Promise;
import io.cartwheel.cluster.shard.Promises;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.RequestId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The attempts whose records one shard refuses. Fences that locks of linearizable keys rely on are
 * stored, so that a late record is refused after a restart too. On the shard's loop only.
 */
public final class Fences {
  /** Beyond so many fences, the oldest gives way to a refusal of all attempts up to its age. */
  private static final int MAX_FENCES = 4_096;

  private record Fence(long age, boolean isStored) {}

  private final Promises promises;
  private final int shard;
  private final Map<RequestId, Fence> fences = new LinkedHashMap<>();
  private long fencedAge;

  /**
   * @param shard its index
   */
  public Fences(Promises promises, int shard) {
    this.promises = promises;
    this.shard = shard;
  }

  /**
   * Takes over this shard's fences from the disk; the node may have had another number of shards.
   */
  public void restore(List<Promise> stored, int shards) {
    for (Promise promise : stored) {
      if (promise.kind() == Promise.Kind.FENCED_AGE) {
        fencedAge = Math.max(fencedAge, ageIn(promise));
      } else if (promise.kind() == Promise.Kind.FENCE) {
        ByteReader subject = new ByteReader(promise.subject());
        RequestId id = new RequestId(subject.readLong(), subject.readLong());
        if (Message.AboutAttempt.shardOf(id, shards) == shard) {
          fences.put(id, new Fence(ageIn(promise), true));
        }
      }
    }
  }

  boolean contains(Attempt attempt) {
    return attempt.age() <= fencedAge || fences.containsKey(attempt.id());
  }

  void add(Attempt attempt) {
    fences.putIfAbsent(attempt.id(), new Fence(attempt.age(), false));
    trim();
  }

  /** Adds a fence, and runs a task once that is on the disk. */
  void store(Attempt attempt, Runnable synced) {
    fences.put(attempt.id(), new Fence(attempt.age(), true));
    promises.put(Promise.Kind.FENCE, subjectOf(attempt.id()), bytesOf(attempt.age()));
    trim();
    promises.whenSynced(synced);
  }

  private void trim() {
    if (fences.size() > MAX_FENCES) {
      RequestId id = fences.keySet().iterator().next();
      Fence oldest = Objects.requireNonNull(fences.remove(id));
      fencedAge = Math.max(fencedAge, oldest.age);
      if (oldest.isStored) {
        promises.put(Promise.Kind.FENCED_AGE, bytesOf(shard), bytesOf(fencedAge));
        promises.remove(Promise.Kind.FENCE, subjectOf(id));
      }
    }
  }

  private static long ageIn(Promise promise) {
    return new ByteReader(promise.details()).readLong();
  }

  private static byte[] subjectOf(RequestId id) {
    return new ByteWriter().writeLong(id.process()).writeLong(id.sequence()).finish();
  }

  private static byte[] bytesOf(long number) {
    return new ByteWriter().writeLong(number).finish();
  }
}
