package io.cartwheel.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys that rise with time, like those of transactions' records, must not pile up files. */
class SmallFilesTest {
  private static final Table RECORDS = new Table("records");
  private static final int FLUSHES = 30;

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void risingKeys_stayInFewFiles(boolean areDeleted) throws IOException {
    try (StorageEngine engine = open()) {
      for (int i = 0; i < FLUSHES; i++) {
        try (WriteBatch batch = engine.newBatch()) {
          batch.put(RECORDS, key(i), key(i));
          if (areDeleted) {
            batch.delete(RECORDS, key(i));
          }
          engine.write(batch, Durability.BUFFERED);
        }
        engine.flush();
      }
      long files = tableFiles();
      assertTrue(files < FLUSHES / 3, files + " table files");
    }
    try (StorageEngine engine = open()) {
      for (int i = 0; i < FLUSHES; i++) {
        assertArrayEquals(areDeleted ? null : key(i), engine.get(RECORDS, key(i)));
      }
    }
  }

  private StorageEngine open() {
    return new RocksDbProvider().open(directory.resolve("node"), List.of(RECORDS), Map.of());
  }

  private long tableFiles() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("node/data"))) {
      return files.filter(file -> file.toString().endsWith(".sst")).count();
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
