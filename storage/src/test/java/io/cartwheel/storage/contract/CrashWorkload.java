package io.cartwheel.storage.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.WriteBatch;
import java.util.Base64;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Numbered batches that overwrite and delete rows, between flushes, compactions and restarts. */
@NullMarked
record CrashWorkload(long seed) {
  /** The key in {@code meta} under which each batch stores its number. */
  static final String LAST = "last";

  private static final int BATCHES = 120;
  private static final int KEYS = 40;

  /** Prints the number of each batch that is acknowledged as synced, from 1 on. */
  void run(Supplier<StorageEngine> opener) {
    SplittableRandom random = new SplittableRandom(seed);
    StorageEngine engine = opener.get();
    for (int batch = 1; batch <= BATCHES; batch++) {
      boolean isSynced = random.nextInt(3) == 0;
      write(engine, batch, isSynced ? Durability.SYNCED : Durability.BUFFERED);
      if (isSynced) {
        System.out.print(batch + "\n");
      }
      if (batch % 50 == 0) {
        Compaction compaction = engine.compaction();
        while (compaction.step()) {}
      } else if (batch % 45 == 0) {
        engine.close();
        engine = opener.get();
      } else if (random.nextInt(4) == 0) {
        engine.flush();
      }
    }
    engine.close();
  }

  void write(StorageEngine engine, int batch, Durability durability) {
    try (WriteBatch writes = engine.newBatch()) {
      changesOf(batch)
          .forEach((key, value) -> {
            if (value.isEmpty()) {
              writes.delete(EngineProcess.ROWS, key.getBytes(UTF_8));
            } else {
              writes.put(EngineProcess.ROWS, key.getBytes(UTF_8), value.getBytes(UTF_8));
            }
          });
      writes.put(EngineProcess.META, LAST.getBytes(UTF_8), Integer.toString(batch).getBytes(UTF_8));
      engine.write(writes, durability);
    }
  }

  /** The rows after so many batches. */
  Map<String, String> rowsAfter(int batches) {
    Map<String, String> rows = new TreeMap<>();
    for (int batch = 1; batch <= batches; batch++) {
      rows.putAll(changesOf(batch));
    }
    rows.values().removeIf(String::isEmpty);
    return rows;
  }

  /** An empty value stands for a deletion. */
  private Map<String, String> changesOf(int batch) {
    SplittableRandom random = new SplittableRandom(31 * seed + batch);
    Map<String, String> changes = new TreeMap<>();
    for (int i = random.nextInt(8); i >= 0; i--) {
      int maxBytes = random.nextInt(8) == 0 ? 20_000 : 1_500;
      byte[] value = new byte[random.nextInt(5) == 0 ? 0 : random.nextInt(maxBytes)];
      random.nextBytes(value);
      changes.put("key" + random.nextInt(KEYS), Base64.getEncoder().encodeToString(value));
    }
    return changes;
  }
}
