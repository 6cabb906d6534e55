package io.cartwheel.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileChecksTest {
  private static final Table ROWS = new Table("rows");

  @TempDir Path directory;

  @Test
  void flippedBit_isFound_alsoWhileItsBlockIsCached() throws IOException {
    try (StorageEngine engine =
        StorageEngines.open("rocksdb", directory, List.of(ROWS), Map.of())) {
      byte[] key = {5};
      try (WriteBatch batch = engine.newBatch()) {
        batch.put(ROWS, key, new byte[] {1, 2, 3});
        engine.write(batch, Durability.SYNCED);
      }
      engine.flush();
      assertEquals(List.of(), engine.fileChecks(ROWS, null, key));
      assertEquals(List.of(), engine.fileChecks(ROWS, new byte[] {6}, null));
      List<Runnable> checks = engine.fileChecks(ROWS, key, null);
      assertEquals(1, checks.size());
      checks.get(0).run();
      assertNotNull(engine.get(ROWS, key));

      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(one -> one.toString().endsWith(".sst")).toList()) {
          byte[] bytes = Files.readAllBytes(file);
          bytes[4] ^= 1;
          Files.write(file, bytes);
        }
      }

      StorageException damage = assertThrows(StorageException.class, checks.get(0)::run);
      assertTrue(damage.getMessage().contains("checksum"), damage.getMessage());
    }
  }
}
