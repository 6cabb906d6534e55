package io.cartwheel.cluster.bus.delivery;

import io.cartwheel.cluster.message.ClusterEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * At a gateway, drops the duplicates that arrive when a {@link RelaySender} changes its relay. On
 * the loop of the first shard.
 */
@NullMarked
public final class RelayReceiver {
  /** Far more shards of gateways than can send at the same time. */
  private static final int MAX_ORIGINS = 4_096;

  /** Bounds the remembered counts to about 1 MB. */
  private static final int MAX_COUNTS = 12_000;

  private record NoticeId(long origin, long number) {}

  /** The latest number of each origin, from the least recently used on. */
  private final Map<Long, Long> latest = new LinkedHashMap<>();

  /** How many clients the latest notices have reached, if any. */
  private final Map<NoticeId, Integer> counts = new LinkedHashMap<>();

  /**
   * Returns how many clients the notice has reached. A duplicate gets the count of the first copy,
   * because the sender ignores the answer of its former relay.
   */
  public int deliverOnce(ClusterEvent.Relayed relayed, IntSupplier delivery) {
    NoticeId id = new NoticeId(relayed.origin(), relayed.number());
    long before = Objects.requireNonNullElse(latest.remove(id.origin), 0L);
    putBounded(latest, id.origin, Math.max(before, id.number), MAX_ORIGINS);
    if (id.number <= before) {
      return counts.getOrDefault(id, 0);
    }
    int count = delivery.getAsInt();
    if (count > 0) {
      putBounded(counts, id, count, MAX_COUNTS);
    }
    return count;
  }

  private static <K, V> void putBounded(Map<K, V> map, K key, V value, int maxSize) {
    map.put(key, value);
    if (map.size() > maxSize) {
      map.remove(map.keySet().iterator().next());
    }
  }
}
