package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.EngineSettings;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.log.LogSettings;
import io.cartwheel.storage.log.LoggedEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rocksdb.CompressionType;
import org.rocksdb.WALRecoveryMode;

/**
 * The settings below {@code storage.rocksdb.}, and the reason for each default.
 *
 * @param blockCacheSizeBytes {@code block-cache-size}, as much as an eighth of the heap, and at
 *     least 64 MiB; not on the heap: uncompressed blocks, indexes and filters of all tables. What
 *     is not here or in a memtable is cold
 * @param memtableSizeBytes {@code memtable-size}, 16 MiB per table: the strongest knob for writes,
 *     a bigger skiplist misses the processor's cache; 64 MiB made a put twice as slow
 * @param memtables {@code memtables}, 3 per table: one in use and two being flushed, then writes
 *     wait
 * @param compression {@code compression}, lz4: of {@code none snappy lz4 zstd}
 * @param maxOpenFiles {@code max-open-files}, 512: files kept open; more are reopened when needed
 * @param backgroundJobs {@code background-jobs}, half of the cores, from 2 to 16: threads that
 *     flush and compact
 * @param readThreads {@code read-threads}, 64: so many short rows are read from the disk at once,
 *     by threads that come and go with the need
 * @param directReads {@code direct-reads}, no: whether table files are read past the system's
 *     cache. Saves CPU where that could hold only a small part of them
 * @param hasLog {@code log}, yes: whether writes go to a log and a buffer of Cartwheel's own first,
 *     see {@link LoggedEngine}; no leaves it to RocksDB's log and memtables, at about twice the CPU
 * @param log of whichever log there is; RocksDB's own has no use for the sizes
 */
record RocksDbSettings(
    long blockCacheSizeBytes,
    long memtableSizeBytes,
    int memtables,
    CompressionType compression,
    int maxOpenFiles,
    int backgroundJobs,
    int readThreads,
    boolean directReads,
    boolean hasLog,
    LogSettings log) {

  private static final Map<String, CompressionType> COMPRESSIONS =
      Map.of(
          "none", CompressionType.NO_COMPRESSION,
          "snappy", CompressionType.SNAPPY_COMPRESSION,
          "lz4", CompressionType.LZ4_COMPRESSION,
          "zstd", CompressionType.ZSTD_COMPRESSION);
  private static final Map<String, Boolean> YES_OR_NO = Map.of("yes", true, "no", false);
  private static final List<String> NAMES =
      List.of(
          "block-cache-size",
          "memtable-size",
          "memtables",
          "compression",
          "max-open-files",
          "background-jobs",
          "read-threads",
          "direct-reads",
          "log");
  private static final long KIB = 1L << 10;
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  /**
   * Reads the settings.
   *
   * @throws StorageException for an unknown name or a bad value
   */
  static RocksDbSettings of(Map<String, String> given) {
    List<String> names = new ArrayList<>(NAMES);
    names.addAll(LogSettings.NAMES);
    EngineSettings settings = new EngineSettings(RocksDbEngine.NAME, given, names);
    long defaultCacheBytes = Math.max(64 * MIB, Runtime.getRuntime().maxMemory() / 8);
    int defaultJobs = Math.max(2, Math.min(16, Runtime.getRuntime().availableProcessors() / 2));
    return new RocksDbSettings(
        settings.sizeBytes("block-cache-size", defaultCacheBytes, MIB, 1024 * GIB),
        settings.sizeBytes("memtable-size", 16 * MIB, 64 * KIB, 4 * GIB),
        settings.number("memtables", 3, 2, 64),
        settings.choice("compression", "lz4", COMPRESSIONS),
        settings.number("max-open-files", 512, 16, 1_000_000),
        settings.number("background-jobs", defaultJobs, 1, 256),
        settings.number("read-threads", 64, 0, 1_024),
        settings.choice("direct-reads", "no", YES_OR_NO),
        settings.choice("log", "yes", YES_OR_NO),
        LogSettings.of(settings));
  }

  /** RocksDB keeps a quarter of the jobs for flushes. */
  int compactionThreads() {
    return Math.max(1, backgroundJobs - Math.max(1, backgroundJobs / 4));
  }

  /** How many bytes of rows go into one file of the first level, under steady writes. */
  long flushBytes() {
    return hasLog ? Math.min(log.bufferSizeBytes(), log.logSizeBytes()) / 2 : memtableSizeBytes;
  }

  /** What RocksDB may forgive its own log. */
  WALRecoveryMode walRecovery() {
    return log.opensDamaged()
        ? WALRecoveryMode.PointInTimeRecovery
        : WALRecoveryMode.TolerateCorruptedTailRecords;
  }
}
