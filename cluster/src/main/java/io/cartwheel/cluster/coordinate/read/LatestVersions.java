package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What nodes have told of the keys at the beginning of a range, merged, and who holds all of that.
 * Pure.
 */
final class LatestVersions {
  private final Map<EntryId, Row> merged = new LinkedHashMap<>();
  private StorageKey until;

  LatestVersions(StorageKey until) {
    this.until = until;
  }

  /** Everything here concerns the keys before this place only. */
  StorageKey until() {
    return until;
  }

  /** A node's page has ended here. */
  void cut(StorageKey end) {
    until = StorageKey.earlier(until, end);
  }

  void add(List<KeyedRow> page) {
    page.forEach(row -> merged.merge(row.entry(), row.row(), Row::merge));
  }

  /** The keys that may have elements. */
  List<Key> collections() {
    List<Key> keys = new ArrayList<>();
    merged.forEach((id, row) -> {
      if (until.isAfter(id) && !row.elements().floor().covers(row.elements().written())) {
        keys.add(Key.of(id));
      }
    });
    return keys;
  }

  /**
   * Whether a node with this page holds these versions, or later ones. It need not have a row in
   * which nothing lives: it may have reaped that, and repair does not bring it.
   */
  boolean areIn(List<KeyedRow> page, long nowMillis) {
    Map<EntryId, Row> held = new LinkedHashMap<>();
    page.forEach(row -> held.put(row.entry(), row.row()));
    for (Map.Entry<EntryId, Row> latest : merged.entrySet()) {
      Row own = held.getOrDefault(latest.getKey(), Row.EMPTY);
      boolean holds =
          own.isEmpty()
              ? latest.getValue().liveCount(nowMillis) == 0
              : RowNews.includes(own, latest.getValue(), nowMillis);
      if (!holds && until.isAfter(latest.getKey())) {
        return false;
      }
    }
    return true;
  }
}
