package io.cartwheel.cluster.coordinate.walk;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.ScanMessages.Scanned;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
      BiPredicate<EntryId, Row> newest,
      Predicate<Reading> wanted,
      BiPredicate<NodeName, Key> mayHide) {}

  private static final class Merged {
    final Key key;
    Row row;
    final List<NodeName> holders = new ArrayList<>(2);

    Merged(Key key, Row row) {
      this.key = key;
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
    for (Merged merged : rowsBefore(until, pages)) {
      Key key = merged.key;
      Reading shown = Reading.of(merged.row, rules.newest.test(key, merged.row), nowMillis);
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

  /** The pages are in order of their keys, so each is merged into the earlier ones in one pass. */
  private static List<Merged> rowsBefore(StorageKey until, Map<NodeName, Scanned> pages) {
    List<Merged> rows = List.of();
    for (Map.Entry<NodeName, Scanned> page : pages.entrySet()) {
      ArrayDeque<Merged> earlier = new ArrayDeque<>(rows);
      rows = new ArrayList<>(page.getValue().rows().size());
      for (KeyedRow row : page.getValue().rows()) {
        if (row.entry() instanceof Key key && until.isAfter(key)) {
          while (!earlier.isEmpty() && earlier.element().key.compareTo(key) < 0) {
            rows.add(earlier.remove());
          }
          boolean isKnown = !earlier.isEmpty() && earlier.element().key.equals(key);
          Merged merged = isKnown ? earlier.remove() : new Merged(key, row.row());
          merged.row = isKnown ? merged.row.merge(row.row()) : merged.row;
          merged.holders.add(page.getKey());
          rows.add(merged);
        }
      }
      rows.addAll(earlier);
    }
    return rows;
  }

  private static boolean isDisputed(
      Key key, Merged merged, Map<NodeName, Scanned> pages, Rules rules) {
    return merged.holders.size() < pages.size()
        && pages.keySet().stream()
            .anyMatch(node -> !merged.holders.contains(node) && rules.mayHide.test(node, key));
  }
}
