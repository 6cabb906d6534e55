package io.cartwheel.cluster.ring;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The size of one database.
 *
 * @param live how many keys it has
 * @param expiring how many of them have a time to live
 */
public record KeyCount(int database, long live, long expiring) {
  /** One count for each database among these, in order of their numbers. */
  public static List<KeyCount> byDatabase(List<KeyCount> counts) {
    Map<Integer, KeyCount> sums = new TreeMap<>();
    counts.forEach(count -> sums.merge(count.database, count, KeyCount::plus));
    return List.copyOf(sums.values());
  }

  /** How many keys of one database these have. */
  public static long liveIn(int database, List<KeyCount> counts) {
    return counts.stream()
        .filter(count -> count.database == database)
        .mapToLong(KeyCount::live)
        .sum();
  }

  private KeyCount plus(KeyCount other) {
    return new KeyCount(database, live + other.live, expiring + other.expiring);
  }
}
