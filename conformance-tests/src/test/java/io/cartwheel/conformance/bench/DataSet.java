package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Keys with random values, which {@link Maintenance} stores.
 *
 * @param prefix of their names
 * @param hashes how many of the keys are small hashes; the others are strings
 * @param valueBytes of each string
 */
@NullMarked
record DataSet(String prefix, int keys, int hashes, int valueBytes) {
  /** The choices of {@code --data}. */
  static final List<String> KINDS = List.of("strings", "small");

  private static final int SMALL_STRING_BYTES = 50;
  private static final List<String> FIELDS = List.of("name", "mail", "city", "plan", "seen");
  private static final int FIELD_BYTES = 20;

  /**
   * @param valueBytes counts only for the kind {@code strings}
   */
  static DataSet of(String kind, String prefix, int keys, int valueBytes) {
    return kind.equals("small")
        ? new DataSet(prefix, keys, keys / 2, SMALL_STRING_BYTES)
        : new DataSet(prefix, keys, 0, valueBytes);
  }

  String description() {
    String strings = Figure.whole(keys - hashes) + " strings of " + valueBytes + " bytes";
    return hashes == 0
        ? strings
        : "%s and %s hashes of %d fields".formatted(strings, Figure.whole(hashes), FIELDS.size());
  }

  /** Of all names and values. */
  double bytes() {
    int hashBytes = FIELDS.stream().mapToInt(field -> field.length() + FIELD_BYTES).sum();
    return (double) keys * (prefix + Workload.key(0)).length()
        + (double) (keys - hashes) * valueBytes
        + (double) hashes * hashBytes;
  }

  /** Reads and writes of the strings. */
  Workload strings() {
    return new Workload(keys - hashes, valueBytes, prefix);
  }

  /** Writes one key after the other. */
  ClosedLoop.Load fill() {
    SplittableRandom random = new SplittableRandom(prefix.hashCode());
    AtomicInteger written = new AtomicInteger();
    return (connection, number, out) -> {
      int key = written.getAndIncrement() % keys;
      String name = prefix + Workload.key(key);
      if (key < keys - hashes) {
        out.command("SET", name, noise(random, valueBytes));
      } else {
        List<String> words = new ArrayList<>(List.of("HSET", name));
        FIELDS.forEach(field -> words.addAll(List.of(field, noise(random, FIELD_BYTES))));
        out.command(words.toArray(String[]::new));
      }
    };
  }

  private static String noise(SplittableRandom random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes).substring(0, length);
  }
}
