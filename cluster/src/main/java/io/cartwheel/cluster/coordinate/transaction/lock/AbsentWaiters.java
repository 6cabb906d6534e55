package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the rank of an attempt between two polls for a key, once it has wounded the holder. If a
 * round trip outlasts a poll, the holder always unlocks during that gap, and its next attempt would
 * take the key again: a livelock. A rank only delays younger attempts, so no safety depends on it.
 * On the shard's loop only.
 */
@NullMarked
final class AbsentWaiters {
  /** Further attempts keep no rank while those of a shard take so much memory. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int ENTRY_BYTES = 512;

  private final RequestShard shard;
  private final Holders holders;

  /** The request of each key's oldest absent waiter. Never iterated over. */
  private final Map<Key, Lock> oldest = new HashMap<>();

  private long bytes;

  AbsentWaiters(RequestShard shard, Holders holders) {
    this.shard = shard;
    this.holders = holders;
  }

  /** The rank ends with the attempt, or after a timeout, because its executor may have died. */
  void keepRank(Lock asked) {
    long entryBytes = (long) ENTRY_BYTES + asked.key().bytes().length;
    if (holdsOff(asked) || bytes + entryBytes > MAX_BYTES) {
      return;
    }
    bytes += entryBytes;
    oldest.put(asked.key(), asked);
    shard
        .loop()
        .schedule(
            shard.settings().attemptTimeoutMillis(),
            () -> {
              bytes -= entryBytes;
              oldest.remove(asked.key(), asked);
            });
  }

  boolean isEmpty() {
    return oldest.isEmpty();
  }

  /** Whether an older attempt is about to ask for the key again. */
  boolean holdsOff(Lock asked) {
    Lock absent = oldest.isEmpty() ? null : oldest.get(asked.key());
    return absent != null
        && absent.attempt().isOlderThan(asked.attempt())
        && !holders.hasEnded(absent.attempt().id());
  }
}
