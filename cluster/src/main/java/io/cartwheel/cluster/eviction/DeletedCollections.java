package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.environment.Countdown;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Frontier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The deleted collections of one cache and one shard whose elements may still be stored. These
 * count toward the limit until they are swept, so eviction has them swept before it chooses live
 * keys. On the shard's loop only, except where noted.
 */
final class DeletedCollections {
  /** From here on they are swept even if the cache has room, to empty this list. */
  private static final int CROWDED_BYTES = 128 << 10;

  /** Further keys are left to the sweep that their deletion has queued. */
  private static final int MAX_BYTES = 2 << 20;

  private static final int ENTRY_BYTES = 128;
  private static final int KEYS_AT_ONCE = 64;
  private static final int POLL_MILLIS = 1;

  /** Eviction waits no longer. A sweep that needs more time goes on, and frees room meanwhile. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record Deleted(Key key, Frontier floor) {}

  private final EvictionPorts ports;
  private final Map<Key, Deleted> unswept = new LinkedHashMap<>();
  private volatile long bytes;

  DeletedCollections(EvictionPorts ports) {
    this.ports = ports;
  }

  /** The elements below this floor are dead. */
  void add(Key key, Frontier floor) {
    if (bytes < MAX_BYTES && unswept.put(key, new Deleted(key, floor)) == null) {
      countBytes(key, 1);
    }
  }

  private void remove(Deleted deleted) {
    if (unswept.remove(deleted.key, deleted)) {
      countBytes(deleted.key, -1);
    }
  }

  // Only the shard's loop writes the field.
  @SuppressWarnings("NonAtomicVolatileUpdate")
  private void countBytes(Key key, int sign) {
    bytes += sign * ((long) ENTRY_BYTES + key.bytes().length);
  }

  boolean contains(Key key) {
    return unswept.containsKey(key);
  }

  /** From any thread. */
  boolean isEmpty() {
    return bytes == 0;
  }

  /** From any thread. */
  boolean isCrowded() {
    return bytes >= CROWDED_BYTES;
  }

  /** Sweeps those that are known by now, and then runs a task on the shard's loop. Any thread. */
  void sweep(Runnable done) {
    ports
        .shard()
        .loop()
        .execute(() ->
            sweep(List.copyOf(unswept.values()), ports.shard().nanos() + PATIENCE_NANOS, done));
  }

  private void sweep(List<Deleted> left, long deadlineNanos, Runnable done) {
    if (left.isEmpty() || ports.shard().nanos() >= deadlineNanos) {
      left.forEach(this::remove);
      done.run();
      return;
    }
    int count = Math.min(KEYS_AT_ONCE, left.size());
    Runnable next = () -> sweep(left.subList(count, left.size()), deadlineNanos, done);
    Countdown parts = new Countdown();
    left.subList(0, count).forEach(deleted -> await(deleted, deadlineNanos, parts.add()));
    parts.whenEnded(() -> ports.shard().loop().execute(next));
  }

  private void await(Deleted deleted, long deadlineNanos, Runnable done) {
    ports
        .elements()
        .upkeep()
        .hurrySweep(
            deleted.key,
            deleted.floor,
            isUnderWay -> {
              if (isUnderWay && ports.shard().nanos() < deadlineNanos) {
                ports
                    .shard()
                    .loop()
                    .schedule(POLL_MILLIS, () -> await(deleted, deadlineNanos, done));
              } else {
                remove(deleted);
                done.run();
              }
            });
  }
}
