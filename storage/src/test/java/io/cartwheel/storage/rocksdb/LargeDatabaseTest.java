package io.cartwheel.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What matters once the data is far larger than the caches. */
class LargeDatabaseTest {
  private static final Table ROWS = new Table("rows");
  private static final int BYTES = 2_000_000;

  private final Random random = new Random(1);
  private StorageEngine engine;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = new RocksDbProvider().open(directory.resolve("node"), List.of(ROWS), Map.of());
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void writeAllRows() {
    try (WriteBatch batch = engine.newBatch()) {
      for (int i = 0; i < BYTES / 1_000; i++) {
        byte[] value = new byte[1_000];
        random.nextBytes(value);
        batch.put(ROWS, ByteBuffer.allocate(4).putInt(i).array(), value);
      }
      engine.write(batch, Durability.BUFFERED);
    }
    engine.flush();
  }

  private long cachedAfter(StorageIterator walk) {
    try (walk) {
      int rows = 0;
      while (walk.next()) {
        rows++;
      }
      assertEquals(BYTES / 1_000, rows);
    }
    return engine.gauges().get("block-cache-used-bytes");
  }

  @Test
  void scan_staysOutOfTheBlockCache() {
    writeAllRows();
    assertFalse(cachedAfter(engine.scan(ROWS, null, null)) > BYTES / 10);
    assertTrue(cachedAfter(engine.iterate(ROWS, null, null)) > BYTES);
  }

  @Test
  void flushesAndCompactions_areCountedApart() {
    writeAllRows();
    writeAllRows();
    assertEquals(2.0 * BYTES, engine.gauges().get("flushed-bytes"), 0.1 * BYTES);
    assertEquals(0, engine.gauges().get("compacted-bytes"));

    Compaction compaction = engine.compaction();
    boolean hasMore = true;
    while (hasMore) {
      hasMore = compaction.step();
    }

    assertEquals(2.0 * BYTES, engine.gauges().get("flushed-bytes"), 0.1 * BYTES);
    assertEquals(BYTES, (double) engine.gauges().get("compacted-bytes"), 0.1 * BYTES);
  }

  @Test
  void baseLevel_holdsWhatOneMergeBrings() {
    assertEquals(
        1L << 30,
        OpenDatabase.baseLevelBytes(RocksDbSettings.of(Map.of("log-buffer-size", "256M"))));
    assertEquals(
        256L << 20,
        OpenDatabase.baseLevelBytes(RocksDbSettings.of(Map.of("log-buffer-size", "64M"))));
  }
}
