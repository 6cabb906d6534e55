package io.cartwheel.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A process, for tests that kill it, in which two threads change the same few rows again and again.
 * The batches of a thread follow from its name and their numbers; each has its number in it.
 */
final class ChurnProcess {
  static final Table ROWS = new Table("rows");
  static final Table META = new Table("meta");
  static final List<Table> TABLES = List.of(ROWS, META);
  static final List<String> THREADS = List.of("a", "b");
  static final Map<String, String> SETTINGS =
      Map.of("log-buffer-size", "128 KiB", "log-size", "1 MiB");

  private static final int KEYS = 300;
  private static final int BATCH_ROWS = 8;

  private ChurnProcess() {}

  /** Continues in the directory, and prints thread and number of each batch once acknowledged. */
  public static void main(String[] arguments) {
    StorageEngine engine = StorageEngines.open("rocksdb", Path.of(arguments[0]), TABLES, SETTINGS);
    for (String thread : THREADS) {
      long next = numberOf(engine, thread) + 1;
      new Thread(() -> write(engine, thread, next)).start();
    }
  }

  private static void write(StorageEngine engine, String thread, long first) {
    for (long number = first; !System.out.checkError(); number++) {
      try (WriteBatch batch = engine.newBatch()) {
        changes(thread, number)
            .forEach((key, value) -> {
              Table table = key.hashCode() % 2 == 0 ? ROWS : META;
              if (value.isEmpty()) {
                batch.delete(table, key.getBytes(UTF_8));
              } else {
                batch.put(table, key.getBytes(UTF_8), value.getBytes(UTF_8));
              }
            });
        batch.put(META, thread.getBytes(UTF_8), Long.toString(number).getBytes(UTF_8));
        engine.write(batch, number % 50 == 0 ? Durability.SYNCED : Durability.BUFFERED);
      }
      System.out.println(thread + number);
    }
  }

  /** What a batch changes; an empty value deletes. */
  static Map<String, String> changes(String thread, long number) {
    SplittableRandom random = new SplittableRandom(number * 31 + thread.hashCode());
    Map<String, String> changes = new TreeMap<>();
    for (int i = 0; i < BATCH_ROWS; i++) {
      String value = (thread + number + " ").repeat(random.nextInt(40));
      changes.put(thread + "/" + random.nextInt(KEYS), value);
    }
    return changes;
  }

  /** The number of the last batch of a thread that is there; 0 for none. */
  static long numberOf(StorageEngine engine, String thread) {
    byte[] number = engine.get(META, thread.getBytes(UTF_8));
    return number == null ? 0 : Long.parseLong(new String(number, UTF_8));
  }
}
