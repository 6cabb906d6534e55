package io.cartwheel.storage.rocksdb;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

/**
 * Counts what has been written to table files since the database was opened: the two sides of write
 * amplification. RocksDB's own figure leaves out files that were loaded, which is nearly all of
 * ours. Safe for use by all threads.
 */
final class WrittenBytes {
  private static final double GIB = 1 << 30;

  private final OpenDatabase database;
  private final AtomicLong loaded = new AtomicLong();

  private long countedVersion = -1;
  private long flushed;
  private long compacted;

  WrittenBytes(OpenDatabase database) {
    this.database = database;
  }

  void onLoaded(long fileBytes) {
    loaded.addAndGet(fileBytes);
  }

  /** Adds the gauges; the caller is inside the engine's gate. */
  synchronized void addTo(Map<String, Long> gauges) throws RocksDBException {
    // Statistics are formatted under the database's lock, so they are read only after a change.
    long version = database.sum("rocksdb.current-super-version-number");
    if (version != countedVersion) {
      count();
      countedVersion = version;
    }
    gauges.put("flushed-bytes", loaded.get() + flushed);
    gauges.put("compacted-bytes", compacted);
  }

  /** Writes to the first level are flushes, apart from a rare merge of small files within it. */
  private void count() throws RocksDBException {
    long first = 0;
    long all = 0;
    for (ColumnFamilyHandle family : database.handles()) {
      Map<String, String> statistics = database.db().getMapProperty(family, "rocksdb.cfstats");
      first += bytes(statistics, "compaction.L0.WriteGB");
      all += bytes(statistics, "compaction.Sum.WriteGB");
    }
    flushed = first;
    compacted = Math.max(compacted, all - first);
  }

  /** RocksDB formats these with the decimal separator of the process's locale. */
  private static long bytes(Map<String, String> statistics, String name) {
    String gibibytes = statistics.getOrDefault(name, "0").replaceFirst("\\D+", ".");
    return (long) (Double.parseDouble(gibibytes) * GIB);
  }
}
