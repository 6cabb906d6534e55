package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.Gate;
import io.cartwheel.storage.Table;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Verifies the checksums of table files. Each file gets a reader of its own, because the database
 * would answer from its block cache, and a walk reads no filter blocks.
 */
final class TableFileChecks {
  private TableFileChecks() {}

  /** As {@link io.cartwheel.storage.BackingStore#fileChecks}; the caller is inside the gate. */
  static List<Runnable> of(
      RocksDB db, Gate gate, Table table, byte @Nullable [] from, byte @Nullable [] to) {
    byte[] family = table.name().getBytes(StandardCharsets.UTF_8);
    List<Runnable> checks = new ArrayList<>();
    for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
      byte[] first = file.smallestKey();
      if (Arrays.equals(file.columnFamilyName(), family)
          && (from == null || Arrays.compareUnsigned(first, from) >= 0)
          && (to == null || Arrays.compareUnsigned(first, to) < 0)) {
        Path path = Path.of(file.path(), file.fileName());
        checks.add(() -> verify(db, gate, path));
      }
    }
    return checks;
  }

  private static void verify(RocksDB db, Gate gate, Path file) {
    gate.enter();
    try {
      RocksDBException damage = TableFile.damageIn(file);
      // A compaction may have replaced the file meanwhile.
      if (damage != null && isLive(db, file)) {
        throw gate.failedRead(damage);
      }
    } catch (RocksDBException e) {
      throw gate.failedRead(e);
    } finally {
      gate.leave();
    }
  }

  private static boolean isLive(RocksDB db, Path file) {
    return db.getLiveFilesMetaData().stream()
        .anyMatch(live -> Path.of(live.path(), live.fileName()).equals(file));
  }
}
