package io.cartwheel.cluster.coordinate.walk;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.ScanMessages.Scanned;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Merges pages of one range from several replicas. Goes only as far as all pages reach, and tells
 * only whether each key lives. Pure.
 *
 * <p>Pages may leave dead rows out. A live key that one of them lacks is then <em>disputed</em>:
 * that replica may have missed the write, or may hold the tombstone. The result ends before it.
 */
final class ScanMerge {
  /**
   * @param live keys, in order
   * @param until all live keys before this place are in {@code live}
   * @param rows how many keys there are before it, dead or alive
   * @param disputed how many keys are disputed from that place on
   */
  record Page(List<Key> live, StorageKey until, int rows, int disputed) {}

  /**
   * @param newest whether a key's keyspace shows only its latest sibling
   * @param wanted is also asked about keys whose values are all hidden
   * @param mayHide whether a replica may have left a tombstone of the key out of its page
   */
  record Rules(
      Predicate<EntryId> newest, Predicate<Reading> wanted, BiPredicate<NodeName, Key> mayHide) {}

  private static final class Merged {
    Row row;
    final List<NodeName> holders = new ArrayList<>(2);

    Merged(Row row) {
      this.row = row;
    }
  }

  private ScanMerge() {}

  /**
   * @param pages by replica
   * @param to where the range ends
   */
  static Page merge(Map<NodeName, Scanned> pages, StorageKey to, Rules rules, long nowMillis) {
    StorageKey until = to;
    for (Scanned page : pages.values()) {
      until = StorageKey.earlier(until, page.until());
    }
    List<Key> live = new ArrayList<>();
    int rows = 0;
    int disputed = 0;
    for (Map.Entry<Key, Merged> entry : rowsBefore(until, pages).entrySet()) {
      Key key = entry.getKey();
      Merged merged = entry.getValue();
      Reading shown = Reading.of(merged.row, rules.newest.test(key), nowMillis);
      boolean isLive = shown.exists() || merged.row.liveCount(nowMillis) > 0;
      if (isLive && isDisputed(key, merged, pages, rules)) {
        until = disputed++ == 0 ? StorageKey.of(key) : until;
      } else if (disputed == 0) {
        rows++;
        if (isLive && rules.wanted.test(shown)) {
          live.add(key);
        }
      }
    }
    return new Page(live, until, rows, disputed);
  }

  private static Map<Key, Merged> rowsBefore(StorageKey until, Map<NodeName, Scanned> pages) {
    Map<Key, Merged> rows = new TreeMap<>();
    pages.forEach(
        (replica, page) -> {
          for (KeyedRow row : page.rows()) {
            if (row.entry() instanceof Key key && until.isAfter(key)) {
              Merged merged = rows.computeIfAbsent(key, unused -> new Merged(row.row()));
              merged.row = merged.holders.isEmpty() ? merged.row : merged.row.merge(row.row());
              merged.holders.add(replica);
            }
          }
        });
    return rows;
  }

  private static boolean isDisputed(
      Key key, Merged merged, Map<NodeName, Scanned> pages, Rules rules) {
    return merged.holders.size() < pages.size()
        && pages.keySet().stream()
            .anyMatch(node -> !merged.holders.contains(node) && rules.mayHide.test(node, key));
  }
}
