package io.cartwheel.conformance.bench.load;

import io.cartwheel.conformance.bench.load.ClosedLoop.Load;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keys and values as {@code redis-benchmark} has them.
 *
 * @param keys how many there are
 * @param valueBytes of each value
 * @param keyspace the prefix of all keys
 */
public record Workload(int keys, int valueBytes, String keyspace) {
  private static final long TWELVE_DIGITS = 1_000_000_000_000L;

  public Workload(int keys, int valueBytes) {
    this(keys, valueBytes, "");
  }

  /** The name of a key, 0 to {@link #keys}. */
  public static String key(int number) {
    return "key:" + Long.toString(TWELVE_DIGITS + number).substring(1);
  }

  /**
   * Writes one key after the other.
   *
   * @param prefix of their names; empty for those that other loads ask for
   */
  public Load fill(String prefix) {

    int[] next = {0};
    return (connection, number, out) -> {
      out.command("SET", keyspace + prefix + key(next[0]), nextValue());
      next[0] = (next[0] + 1) % keys;
    };
  }

  /** Reads and writes random keys, about as many of each. */
  public Load mixed() {

    SplittableRandom random = new SplittableRandom(1);
    return (connection, number, out) -> {
      String key = keyspace + key(random.nextInt(keys));
      if (random.nextBoolean()) {
        out.command("GET", key);
      } else {
        out.command("SET", key, nextValue());
      }
    };
  }

  /** Differs from call to call, because a store may skip a write that changes nothing. */
  public String nextValue() {
    String unique = Long.toHexString(ThreadLocalRandom.current().nextLong());
    int length = Math.min(unique.length(), valueBytes);
    return unique.substring(0, length) + "x".repeat(valueBytes - length);
  }
}
