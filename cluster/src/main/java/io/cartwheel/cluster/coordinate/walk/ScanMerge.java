package io.cartwheel.cluster.coordinate.walk;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.ScanMessages.Scanned;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Merges pages of one range from several replicas. Goes only as far as all pages reach, and tells
 * only whether each key lives. Pure.
 */
final class ScanMerge {
  /**
   * @param live keys, in order
   * @param until all live keys before this place are in {@code live}
   * @param rows how many keys there are before it, dead or alive
   */
  record Page(List<Key> live, StorageKey until, int rows) {}

  private ScanMerge() {}

  /**
   * @param to where the range ends
   * @param newest whether a key's keyspace shows only its latest sibling
   * @param wanted is also asked about keys whose values are all hidden
   */
  static Page merge(
      List<Scanned> pages,
      StorageKey to,
      Predicate<EntryId> newest,
      Predicate<Reading> wanted,
      long nowMillis) {
    StorageKey until = to;
    for (Scanned page : pages) {
      until = StorageKey.earlier(until, page.until());
    }
    Map<Key, Row> rows = new TreeMap<>();
    for (Scanned page : pages) {
      for (KeyedRow row : page.rows()) {
        if (row.entry() instanceof Key key && until.isAfter(key)) {
          rows.merge(key, row.row(), Row::merge);
        }
      }
    }
    List<Key> live = new ArrayList<>();
    rows.forEach(
        (key, row) -> {
          Reading shown = Reading.of(row, newest.test(key), nowMillis);
          if ((shown.exists() || row.liveCount(nowMillis) > 0) && wanted.test(shown)) {
            live.add(key);
          }
        });
    return new Page(live, until, rows.size());
  }
}
