package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.sink.Selection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Counts the keys of one side of a migration: a server, or the masters of a Redis Cluster. */
public final class KeyCounts {
  private KeyCounts() {}

  /** Counts all keys of each selected database that has any, without a scan. */
  static SortedMap<Integer, Long> byDatabase(List<Shard> masters, Selection selection)
      throws IOException {
    SortedMap<Integer, Long> counts = new TreeMap<>();
    for (Shard master : masters) {
      master
          .info()
          .confirmedKeyCounts()
          .forEach((database, keys) -> counts.merge(database, keys, Long::sum));
    }
    counts
        .entrySet()
        .removeIf(one -> one.getValue() == 0 || !selection.includesDatabase(one.getKey()));
    return counts;
  }

  /** Describes each database whose counts differ. */
  static List<String> differences(Map<Integer, Long> source, Map<Integer, Long> target) {
    return Stream.concat(source.keySet().stream(), target.keySet().stream())
        .distinct()
        .sorted()
        .filter(database -> !Objects.equals(source.get(database), target.get(database)))
        .map(database ->
            "database %d has %d at the source and %d at the target"
                .formatted(
                    database, source.getOrDefault(database, 0L), target.getOrDefault(database, 0L)))
        .toList();
  }

  /** DBSIZE can miss keys during a failure, so a scan confirms a result that is not enough. */
  public static DeletionGuard.KeyCounter counter(
      ServerUrl url, Shard.Options reading, BetweenPages between) {
    return enough -> {
      try (Resources resources = new Resources()) {
        List<Shard> shards = resources.addMasters(url, reading);
        long estimate = reading.selection().includesAllNames() ? Shard.keyCount(shards) : 0;
        return estimate >= enough ? estimate : scan(shards, enough, between);
      }
    };
  }

  private static long scan(List<Shard> shards, long enough, BetweenPages between)
      throws IOException {
    long keys = 0;
    for (Shard shard : shards) {
      for (int database : shard.keyCounts().keySet()) {
        keys += keys < enough ? shard.countSelected(database, enough - keys, between) : 0;
      }
    }
    return keys;
  }
}
