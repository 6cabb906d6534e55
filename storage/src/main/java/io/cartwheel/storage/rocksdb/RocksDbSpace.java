package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.Gate;
import java.io.File;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/**
 * Measures and reclaims a RocksDB's disk space. RocksDB compacts by itself only when levels grow,
 * which deletes and tombstones hardly make them do.
 */
final class RocksDbSpace {
  /** One step compacts the key range of about this much of the last level. */
  private static final long STEP_BYTES = 128 << 20;

  /**
   * About the most that a compaction writes beside the base level, before it deletes its inputs.
   */
  private static final long LARGEST_COMPACTION_BYTES = 2L << 30;

  /** What each further compaction writes meanwhile: a file, and the ten that it overlaps. */
  private static final long USUAL_COMPACTION_BYTES = 11 * (64L << 20);

  private final DataDirectory directory;
  private final OpenDatabase database;
  private final RocksDB db;
  private final Gate gate;
  private final long maxRoomBytes;

  RocksDbSpace(
      DataDirectory directory, OpenDatabase database, Gate gate, RocksDbSettings settings) {
    this.directory = directory;
    this.database = database;
    this.db = database.db();
    this.gate = gate;
    this.maxRoomBytes =
        LARGEST_COMPACTION_BYTES
            + OpenDatabase.baseLevelBytes(settings)
            + (settings.compactionThreads() - 1) * USUAL_COMPACTION_BYTES;
  }

  static boolean isDiskFull(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace;
  }

  DiskUsage usage(RocksDbPins pins) {
    return call(() -> {
      DiskUsage usage = DiskUsage.NONE;
      for (ColumnFamilyHandle family : database.handles()) {
        usage = usage.plus(LiveDataEstimate.of(db, family, pins));
      }
      return usage;
    });
  }

  /** What a running compaction has written already is not needed a second time. */
  long compactionRoomBytes() {
    return call(() -> {
      long tableBytes = database.sum("rocksdb.live-sst-files-size");
      boolean isCompacting = db.getLongProperty("rocksdb.num-running-compactions") > 0;
      long writtenBytes = isCompacting ? Math.max(0, tableFileBytes() - tableBytes) : 0;
      return Math.max(0, Math.min(tableBytes, maxRoomBytes) - writtenBytes);
    });
  }

  private long tableFileBytes() {
    File[] files = directory.data().toFile().listFiles((parent, name) -> name.endsWith(".sst"));
    return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
  }

  /** Writes all memtables out, which lets RocksDB delete its write-ahead log. */
  void flush() {
    call(() -> {
      try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
        for (ColumnFamilyHandle family : database.handles()) {
          db.flush(options, family);
        }
      }
      return true;
    });
  }

  Compaction compaction() {
    return call(() -> {
      List<Compaction> steps = new ArrayList<>();
      database.handles().forEach(family -> addSteps(family, steps));
      return Compaction.inOrder(steps);
    });
  }

  /** Cuts the key space at file boundaries of the last level, which holds most of the data. */
  private void addSteps(ColumnFamilyHandle family, List<Compaction> steps) {
    List<LevelMetaData> levels = db.getColumnFamilyMetaData(family).levels();
    byte[] from = null;
    long bytes = 0;
    boolean hasDeletes = false;
    for (SstFileMetaData file : levels.get(levels.size() - 1).files()) {
      bytes += file.size();
      // No entries means that RocksDB has not read the file's statistics.
      hasDeletes |= file.numDeletions() > 0 || file.numEntries() == 0;
      if (bytes >= STEP_BYTES) {
        byte[] last = file.largestKey();
        steps.add(step(family, from, last, hasDeletes));
        from = Arrays.copyOf(last, last.length + 1);
        bytes = 0;
        hasDeletes = false;
      }
    }
    steps.add(step(family, from, null, hasDeletes));
  }

  /**
   * @param rewritesAll whether to rewrite also those files of the last level that nothing overlaps
   */
  private Compaction step(
      ColumnFamilyHandle family,
      byte @Nullable [] first,
      byte @Nullable [] last,
      boolean rewritesAll) {
    return () ->
        call(() -> {
          try (CompactRangeOptions options = new CompactRangeOptions()) {
            options.setExclusiveManualCompaction(false);
            options.setBottommostLevelCompaction(
                rewritesAll
                    ? BottommostLevelCompaction.kForceOptimized
                    : BottommostLevelCompaction.kIfHaveCompactionFilter);
            db.compactRange(family, first, last, options);
          }
          return false;
        });
  }

  private interface NativeCall<T> {
    T run() throws RocksDBException;
  }

  private <T> T call(NativeCall<T> call) {
    gate.enter();
    try {
      return call.run();
    } catch (RocksDBException e) {
      if (TableFile.isDamage(e)) {
        // A compaction that has met damage makes RocksDB refuse all writes.
        throw gate.breakDown(e);
      }
      throw isDiskFull(e) ? new DiskFullException(directory.path(), e) : gate.failedRead(e);
    } finally {
      gate.leave();
    }
  }
}
