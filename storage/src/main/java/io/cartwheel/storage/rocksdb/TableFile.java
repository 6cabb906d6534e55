package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Filter;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * A table file, as the manifest describes it.
 *
 * @param family the id of its column family
 */
record TableFile(Path path, Table table, int family, int level, long sizeBytes, KeyRange keys) {
  static final String SUFFIX = ".sst";

  private static final long CHECK_CACHE_BYTES = 1 << 20;

  /** Leaves out the two errors with which the kernel refuses a read before it asks the disk. */
  private static final Pattern FAILED_READ =
      Pattern.compile("While pread .*\\.sst: (?!Invalid argument|Cannot allocate memory)");

  /** A failed call that needs an existing table file; the group is its path. */
  private static final Pattern FAILED_ACCESS =
      Pattern.compile("(?:random read|reading|for size|link file to .*?\\.sst): (.*?\\d\\.sst): ");

  /** What a check of all its blocks finds. */
  enum Health {
    /** Every checksum is right. */
    SOUND,
    /** It opens, but some blocks of rows, of the index or of the filter are bad. */
    BAD_BLOCKS,
    /** It is missing, has another size, or lacks what leads to its blocks. */
    UNREADABLE
  }

  /**
   * Whether an error tells of a bad or missing file, rather than of a full disk or a limit. Goes by
   * the call that has failed, because systems report a bad sector with several error numbers.
   */
  static boolean isDamage(RocksDBException e) {
    Status.Code code = e.getStatus() == null ? null : e.getStatus().getCode();
    if (code != Status.Code.IOError) {
      return code == Status.Code.Corruption;
    }
    String text = String.valueOf(e.getMessage());
    Matcher access = FAILED_ACCESS.matcher(text);
    return FAILED_READ.matcher(text).find()
        || (access.find() && Files.notExists(Path.of(access.group(1))));
  }

  static long numberOf(Path file) {
    String name = String.valueOf(file.getFileName());
    return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
  }

  /** Reads blocks only when they are needed, and no filter, so that little can fail the opening. */
  static BlockBasedTableConfig lazyFormat() {
    return new BlockBasedTableConfig().setNoBlockCache(true);
  }

  long number() {
    return numberOf(path);
  }

  /** Reads the whole file. */
  Health check() throws RocksDBException {
    if (!Files.exists(path) || path.toFile().length() != sizeBytes) {
      return Health.UNREADABLE;
    }
    if (damageIn(path) == null) {
      return Health.SOUND;
    }
    return read(path, lazyFormat(), Reading.OPENING) == null
        ? Health.BAD_BLOCKS
        : Health.UNREADABLE;
  }

  /**
   * Reads a whole file from the disk: past the database's cache, and past the page cache unless the
   * file system has no direct I/O.
   *
   * @return null if it is sound; otherwise an error for which {@link #isDamage} holds
   * @throws RocksDBException if the reading fails for another reason
   */
  static @Nullable RocksDBException damageIn(Path file) throws RocksDBException {
    try {
      return verify(file, Reading.ALL_FROM_DISK);
    } catch (RocksDBException perhapsNoDirectIo) {
      return verify(file, Reading.ALL);
    }
  }

  private static @Nullable RocksDBException verify(Path file, Reading reading)
      throws RocksDBException {
    // Only an opening with a cache and a filter reads all partitions of the filter.
    try (Cache cache = new LRUCache(CHECK_CACHE_BYTES);
        Filter filter = new BloomFilter()) {
      return read(
          file, new BlockBasedTableConfig().setBlockCache(cache).setFilterPolicy(filter), reading);
    }
  }

  private enum Reading {
    /** Reads only what an opening needs. */
    OPENING,
    /** Reads all blocks, perhaps from the page cache. */
    ALL,
    /** Reads all blocks with direct I/O. */
    ALL_FROM_DISK
  }

  private static @Nullable RocksDBException read(
      Path file, BlockBasedTableConfig format, Reading reading) throws RocksDBException {
    try (Options options =
            new Options()
                .setTableFormatConfig(format)
                .setUseDirectReads(reading == Reading.ALL_FROM_DISK);
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      if (reading != Reading.OPENING) {
        reader.verifyChecksum();
      }
      return null;
    } catch (RocksDBException e) {
      if (isDamage(e)) {
        return e;
      } else if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError) {
        throw e;
      }
      // Damage in a footer can also look like an unknown format.
      String text = file + ": " + e.getMessage();
      return new RocksDBException(text, new Status(Status.Code.Corruption, null, text));
    }
  }
}
