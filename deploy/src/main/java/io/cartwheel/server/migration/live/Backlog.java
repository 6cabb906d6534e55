package io.cartwheel.server.migration.live;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The names of changed keys that wait to be copied, oldest first. A key that changes again keeps
 * its place. Not safe for several threads.
 */
public final class Backlog {
  private static final int NAME_OVERHEAD_BYTES = 144;

  /**
   * Keys that are taken together.
   *
   * @param sinceNanos when the first of them changed, by {@link System#nanoTime}
   */
  record Batch(SortedMap<Integer, List<byte[]>> namesByDatabase, long sinceNanos) {}

  private final Map<KeyName, Long> sinceNanos = new LinkedHashMap<>();
  private long bytes;

  void add(int database, byte[] name, long changedNanos) {
    if (sinceNanos.putIfAbsent(KeyName.of(database, name), changedNanos) == null) {
      bytes += name.length + NAME_OVERHEAD_BYTES;
    }
  }

  /** Removes up to so many of the oldest keys. */
  Batch take(int maxKeys) {
    Batch batch = new Batch(new TreeMap<>(), oldestOr(System.nanoTime()));
    Iterator<KeyName> oldest = sinceNanos.keySet().iterator();
    for (int taken = 0; taken < maxKeys && oldest.hasNext(); taken++) {
      KeyName key = oldest.next();
      oldest.remove();
      bytes -= key.name().length() + NAME_OVERHEAD_BYTES;
      batch
          .namesByDatabase
          .computeIfAbsent(key.database(), _ -> new ArrayList<>())
          .add(key.bytes());
    }
    return batch;
  }

  /** The time of the oldest change, or {@code nanos} if that is earlier or no key waits. */
  long oldestOr(long nanos) {
    long oldest = sinceNanos.isEmpty() ? nanos : sinceNanos.values().iterator().next();
    return oldest - nanos < 0 ? oldest : nanos;
  }

  int size() {
    return sinceNanos.size();
  }

  long bytes() {
    return bytes;
  }

  void clear() {
    sinceNanos.clear();
    bytes = 0;
  }
}
