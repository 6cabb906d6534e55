package io.cartwheel.cluster.replica.conflicts;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keys with siblings, by position and by the time at which the conflict expires. Not thread-safe.
 */
final class ConflictSet {
  /** The end of a conflict whose siblings do not expire. */
  static final long NEVER = Long.MAX_VALUE;

  /** About what the objects around a key's bytes take. */
  private static final int ENTRY_BYTES = 160;

  record Conflict(Key key, long endMillis) {}

  private final NavigableMap<EntryId, Conflict> byKey = new TreeMap<>();
  private final NavigableSet<Conflict> byEnd =
      new TreeSet<>(Comparator.comparingLong(Conflict::endMillis).thenComparing(Conflict::key));
  private final int[] byPartition;
  private long bytes;

  ConflictSet(int partitions) {
    this.byPartition = new int[partitions];
  }

  void put(Key key, long endMillis) {
    remove(key);
    Conflict conflict = new Conflict(key, endMillis);
    byKey.put(key, conflict);
    if (endMillis != NEVER) {
      byEnd.add(conflict);
    }
    account(key, 1);
  }

  void remove(Key key) {
    Conflict removed = byKey.remove(key);
    if (removed != null) {
      byEnd.remove(removed);
      account(key, -1);
    }
  }

  void removeExpired(long nowMillis) {
    while (!byEnd.isEmpty() && byEnd.first().endMillis <= nowMillis) {
      remove(byEnd.first().key);
    }
  }

  /** In the order of the keys. */
  Collection<Conflict> from(long position) {
    return byKey.tailMap(EntryId.before(position), true).values();
  }

  int countIn(int partition) {
    return byPartition[partition];
  }

  long bytes() {
    return bytes;
  }

  private void account(Key key, int sign) {
    byPartition[key.partition(byPartition.length)] += sign;
    bytes += (long) sign * (ENTRY_BYTES + key.bytes().length);
  }
}
