package io.cartwheel.conformance.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;

/** Generated look-ups of a client that stores each key that it finds missing. */
public enum CacheTrace {
  /** Among twenty times as many keys as fit. */
  ZIPF("Zipf"),
  /** The same, but a third of the look-ups are runs of new keys, twice as long as the cache. */
  SCANS("Zipf with scans"),
  /** Nine of ten go to a set that fills 70 % of the cache, and is replaced four times. */
  MOVING("moving hot set"),
  /** Every third look-up brings a new key, and the newest keys are the most popular. */
  LATEST("newest keys"),
  /** Zipf, with values from 50 bytes to 25 KB. */
  SIZES("mixed sizes"),
  /** Zipf, with strings, hashes, sets, sorted sets and lists. */
  TYPES("mixed types"),
  /** Zipf; every other key expires after a twentieth of the trace, and half of those are hashes. */
  EXPIRIES("short expiries");

  /** A trace has so many look-ups for each key that fits. */
  public static final int LOOKUPS_PER_KEY = 20;

  /** About what a key counts toward a limit, on average. */
  public static final int KEY_BYTES = 1_000;

  public static final int LOOKUPS_PER_SECOND = 1_000;

  private static final int VALUE_BYTES = 920;
  private static final int ELEMENTS = 8;
  private static final int KEYS_PER_CAPACITY = 20;

  /** A command that finds the key or not, and the commands that store it. */
  public record Lookup(List<String> read, List<List<String>> fill) {}

  public final String title;

  CacheTrace(String title) {
    this.title = title;
  }

  /** The number of the key for each look-up; to be called for 0, 1, 2 and so on. */
  public IntUnaryOperator keys(int capacity) {
    SplittableRandom random = new SplittableRandom(1);
    int population = KEYS_PER_CAPACITY * capacity;
    IntSupplier zipf = Keys.zipf(population, random);
    return switch (this) {
      case SCANS -> i -> i / (2 * capacity) % 3 == 2 ? population + i : zipf.getAsInt();
      case MOVING ->
          i ->
              random.nextInt(10) == 0
                  ? random.nextInt(population)
                  : population + i / (4 * capacity) * capacity + random.nextInt(capacity * 7 / 10);
      case LATEST -> i -> population + i / 3 - zipf.getAsInt();
      default -> i -> zipf.getAsInt();
    };
  }

  public Lookup lookup(String prefix, int number, int capacity) {
    String key = prefix + number;
    return switch (this) {
      case SIZES -> string(key, number % 64 == 63 ? 25_000 : 50 << (number % 6));
      case TYPES -> ofType(key, number % 5);
      case EXPIRIES -> {
        Lookup lasting = ofType(key, number % 4 == 3 ? 1 : 0);
        List<String> expire = List.of("PEXPIRE", key, "" + 1_000L * capacity / LOOKUPS_PER_SECOND);
        yield number % 2 == 0
            ? lasting
            : new Lookup(lasting.read, List.of(lasting.fill.get(0), expire));
      }
      default -> string(key, VALUE_BYTES);
    };
  }

  private static Lookup string(String key, int bytes) {
    return new Lookup(List.of("GET", key), List.of(List.of("SET", key, "v".repeat(bytes))));
  }

  private static Lookup ofType(String key, int type) {
    return switch (type) {
      case 0 -> string(key, VALUE_BYTES);
      case 1 -> collection(List.of("HGETALL", key), "HSET", true);
      case 2 -> collection(List.of("SMEMBERS", key), "SADD", false);
      case 3 -> collection(List.of("ZRANGE", key, "0", "-1"), "ZADD", true);
      default -> collection(List.of("LRANGE", key, "0", "-1"), "RPUSH", false);
    };
  }

  private static Lookup collection(List<String> read, String command, boolean takesPairs) {
    List<String> fill = new ArrayList<>(List.of(command, read.get(1)));
    for (int i = 0; i < ELEMENTS; i++) {
      if (takesPairs) {
        fill.add("" + i);
      }
      fill.add(i + "e".repeat(30));
    }
    return new Lookup(read, List.of(fill));
  }
}
