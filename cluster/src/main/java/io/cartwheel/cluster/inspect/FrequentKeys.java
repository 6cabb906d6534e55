package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.ring.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the frequent keys of a stream in fixed memory, by the algorithm of Misra and Gries (1982):
 * when the table is full, every key loses the median credit, and those without any leave. A key
 * with more than one part in 512 of the stream is always in the table. Its counts lack only what
 * came before it last entered. For one thread.
 */
final class FrequentKeys {
  private static final int MAX_KEYS = 1_024;

  private static final class Entry {
    final HotKey key;
    long credit;
    long reads;
    long writes;

    Entry(HotKey key) {
      this.key = key;
    }
  }

  private final Map<Long, Entry> byPosition = new LinkedHashMap<>();

  /**
   * @param weight how many commands this one stands for
   */
  void add(Key key, boolean isWrite, int weight) {
    Entry entry = byPosition.get(key.position());
    if (entry == null) {
      if (byPosition.size() == MAX_KEYS) {
        dropRareKeys();
      }
      entry = new Entry(HotKey.of(key, 0, 0));
      byPosition.put(key.position(), entry);
    }
    entry.credit += weight;
    entry.reads += isWrite ? 0 : weight;
    entry.writes += isWrite ? weight : 0;
  }

  private void dropRareKeys() {
    long median =
        byPosition.values().stream().mapToLong(one -> one.credit).sorted().toArray()[MAX_KEYS / 2];
    byPosition.values().forEach(one -> one.credit -= median);
    byPosition.values().removeIf(one -> one.credit <= 0);
  }

  List<HotKey> busiest(int limit) {
    return HotKey.busiest(
        List.of(
            byPosition.values().stream().map(one -> one.key.plus(one.reads, one.writes)).toList()),
        limit);
  }
}
