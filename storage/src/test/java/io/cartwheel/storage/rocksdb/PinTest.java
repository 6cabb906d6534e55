package io.cartwheel.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class PinTest {
  private static final Table ROWS = new Table("rows");

  @TempDir Path directory;

  private StorageEngine open(String log) {
    return StorageEngines.open(
        "rocksdb",
        directory,
        List.of(ROWS),
        log.equals("no") ? Map.of("log", "no") : Map.of("log-buffer-size", "256 KiB"));
  }

  private static void put(StorageEngine engine, String key, byte @Nullable [] value) {
    try (WriteBatch batch = engine.newBatch()) {
      if (value == null) {
        batch.delete(ROWS, key.getBytes(UTF_8));
      } else {
        batch.put(ROWS, key.getBytes(UTF_8), value);
      }
      engine.write(batch, Durability.BUFFERED);
    }
  }

  private static Map<String, String> contents(StorageIterator rows) {
    Map<String, String> all = new TreeMap<>();
    try (rows) {
      while (rows.next()) {
        all.put(new String(rows.key(), UTF_8), new String(rows.value(), UTF_8));
      }
    }
    return all;
  }

  private static void compact(StorageEngine engine) {
    engine.flush();
    Compaction compaction = engine.compaction();
    while (compaction.step()) {}
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void eachPin_keepsItsMoment_throughFlushesAndCompactions(String log) {
    SplittableRandom random = new SplittableRandom(1);
    Map<String, String> model = new TreeMap<>();
    Map<Pin, Map<String, String>> pins = new LinkedHashMap<>();
    try (StorageEngine engine = open(log)) {
      for (int i = 0; i < 20_000; i++) {
        String key = "k" + random.nextInt(2_000);
        String value = random.nextInt(4) == 0 ? null : (i + " ").repeat(20);
        put(engine, key, value == null ? null : value.getBytes(UTF_8));
        model.compute(key, (_, _) -> value);
        // Pins in a row meet an empty generation, behind one that is leaving.
        while (random.nextInt(500) == 0 || (i % 5_000 == 0 && random.nextBoolean())) {
          try {
            pins.put(engine.pin(), new TreeMap<>(model));
          } catch (UnavailableException twoGenerations) {
            engine.flush();
          }
        }
      }
      compact(engine);

      assertTrue(pins.size() > 10, pins.size() + " pins");
      pins.forEach((pin, expected) -> assertEquals(expected, contents(pin.scan(ROWS, null, null))));
    }
    pins.keySet().forEach(Pin::close);
  }

  @Test
  void pinnedRows_areNotReclaimable_untilThePinIsClosed_andAWalkOutlastsIt() {
    SplittableRandom random = new SplittableRandom(1);
    try (StorageEngine engine = open("no")) {
      for (int i = 0; i < 4_000; i++) {
        byte[] value = new byte[2_000];
        random.nextBytes(value);
        put(engine, "k" + i, value);
      }
      Pin pin = engine.pin();
      IntStream.range(0, 4_000).forEach(i -> put(engine, "k" + i, null));
      compact(engine);
      DiskUsage pinned = engine.diskUsage();
      assertTrue(
          pinned.sizeBytes() > 7_000_000 && pinned.reclaimableBytes() < pinned.sizeBytes() / 7,
          pinned::toString);

      StorageIterator walk = pin.scan(ROWS, null, null);
      pin.close();
      compact(engine);

      assertEquals(4_000, contents(walk).size());
      assertThrows(IllegalStateException.class, () -> pin.scan(ROWS, null, null));
      assertTrue(engine.diskUsage().sizeBytes() < 100_000, engine.diskUsage()::toString);
    }
  }
}
