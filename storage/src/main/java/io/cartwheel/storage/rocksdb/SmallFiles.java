package io.cartwheel.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Merges small table files that lie side by side in a level. RocksDB puts a loaded file that
 * overlaps no other into the last level, and never compacts it there. So a table whose keys rise
 * with time would gain a file, and a file descriptor, with each load. Compacting their key range
 * instead could rewrite the large files below them.
 */
final class SmallFiles {
  /** A file below this size is small. */
  static final long SMALL_BYTES = 1 << 20;

  private static final int MIN_FILES = 8;

  /** Keeps a merge short, since the next load waits for it. */
  private static final int MAX_FILES = 32;

  private SmallFiles() {}

  /** Merges at most one run of files. Throws only for damage: the next load tries again. */
  static void merge(OpenDatabase database, ColumnFamilyHandle family) throws RocksDBException {
    for (LevelMetaData level : database.db().getColumnFamilyMetaData(family).levels()) {
      // The first level is compacted by its number of files anyway.
      List<String> run = level.level() == 0 ? List.of() : firstRun(level.files());
      if (!run.isEmpty()) {
        compact(database, family, run, level.level());
        return;
      }
    }
  }

  /** The names of enough small neighbours, or none. */
  private static List<String> firstRun(List<SstFileMetaData> files) {
    List<String> run = new ArrayList<>();
    for (SstFileMetaData file : files) {
      if (file.size() < SMALL_BYTES && !file.beingCompacted() && run.size() < MAX_FILES) {
        run.add(file.fileName());
      } else if (run.size() >= MIN_FILES) {
        break;
      } else {
        run.clear();
      }
    }
    return run.size() >= MIN_FILES ? run : List.of();
  }

  private static void compact(
      OpenDatabase database, ColumnFamilyHandle family, List<String> files, int level)
      throws RocksDBException {
    try (CompactionOptions options = new CompactionOptions()) {
      // Despite its name, this selects the table's own compression.
      options.setCompression(CompressionType.DISABLE_COMPRESSION_OPTION);
      database.db().compactFiles(options, family, files, level, 0, null);
      // RocksDB tells no listener of this kind of compaction.
      database.mirror().update();
    } catch (RocksDBException e) {
      // Otherwise a compaction has taken a file meanwhile, or the disk is full.
      if (TableFile.isDamage(e)) {
        throw e;
      }
    }
  }
}
