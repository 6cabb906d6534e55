package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Consistency;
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
 * The attempts whose records one shard refuses. A fence that an owner has been told of is stored,
 * so that a late record is refused after a restart too. On the shard's loop only.
 */
public final class Fences {
  /** Beyond so many fences, the oldest gives way to a refusal of all attempts up to its age. */
  private static final int MAX_FENCES = 4_096;

  /** Outlasts an executor's stall, its retries of the record, and a second stall amid those. */
  private static final long BRIEF_MILLIS = 4 * Consistency.MAX_STALL_MILLIS;

  /**
   * @param isStored whether it stays on the disk for good
   */
  private record Fence(long age, boolean isStored) {}

  private final Promises promises;
  private final EventLoop loop;
  private final int shard;
  private final Map<RequestId, Fence> fences = new LinkedHashMap<>();
  private long fencedAge;

  /**
   * @param shard its index
   */
  public Fences(Promises promises, EventLoop loop, int shard) {
    this.loop = loop;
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
          fences.put(id, new Fence(ageIn(promise), !isBrief(promise)));
          if (isBrief(promise)) {
            removeFromDiskLater(id);
          }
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

  /**
   * As {@link #store}, for locks that promise no isolation from an executor that is away for long.
   */
  void storeBriefly(Attempt attempt, Runnable synced) {
    add(attempt);
    if (!isStored(attempt.id())) {
      byte[] details = new ByteWriter().writeLong(attempt.age()).writeBoolean(true).finish();
      promises.put(Promise.Kind.FENCE, subjectOf(attempt.id()), details);
      removeFromDiskLater(attempt.id());
    }
    promises.whenSynced(synced);
  }

  /** A byte after the age marks it. */
  private static boolean isBrief(Promise fence) {
    return fence.details().length > Long.BYTES;
  }

  private void removeFromDiskLater(RequestId id) {
    loop.schedule(
        BRIEF_MILLIS,
        () -> {
          if (!isStored(id)) {
            promises.remove(Promise.Kind.FENCE, subjectOf(id));
          }
        });
  }

  private boolean isStored(RequestId id) {
    Fence fence = fences.get(id);
    return fence != null && fence.isStored;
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
