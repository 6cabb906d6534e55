package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;

/** An open RocksDB with everything native that must live as long as it, closed in order. */
final class OpenDatabase implements AutoCloseable {
  /** So many loaded files are merged at once into the base level, which is then written anew. */
  private static final int LOADED_FILES = 8;

  private static final long MIN_BASE_LEVEL_BYTES = 64 << 20;

  /**
   * How quickly rows come in, per second, when compactions begin to be behind; RocksDB lowers that
   * until they keep up. Its own default is less than what most disks take for good.
   */
  private static final long FIRST_DELAYED_RATE_BYTES = 128 << 20;

  private static final double BLOOM_BITS_PER_KEY = 10;

  /** A cold row costs its whole block: to read it, to check it, to unpack it. */
  private static final long BLOCK_SIZE_BYTES = 4 << 10;

  /** The cache has two to the power of this many parts, each with a lock of its own. */
  private static final int CACHE_SHARD_BITS = 3;

  /**
   * So much of the cache is kept for indexes, filters and blocks that were read twice. With none,
   * which is the default in Java, each block that is read once pushes them out.
   */
  private static final double INDEX_SHARE = 0.75;

  private static final long INFO_LOG_LIMIT_BYTES = 1 << 20;
  private static final int INFO_LOG_FILES = 3;

  /**
   * RocksDB appends each change of its files to the manifest, and by default starts a new one only
   * at 1 GiB. It raises this limit by itself for a database with many files.
   */
  private static final long MANIFEST_LIMIT_BYTES = 4 << 20;

  /**
   * Data and log files are handed to the disk in pieces, so that no sync has too much to write at
   * once.
   */
  private static final long BYTES_PER_SYNC = 1 << 20;

  private final Deque<AbstractNativeReference> natives = new ArrayDeque<>();
  private final Map<Table, ColumnFamilyHandle> handles = new HashMap<>();

  /** Set before {@link #open} returns, like the next two fields. */
  @SuppressWarnings("NullAway.Init")
  private RocksDB db;

  @SuppressWarnings("NullAway.Init")
  private Options fileOptions;

  @SuppressWarnings("NullAway.Init")
  private EnvOptions fileEnvironment;

  private final ManifestMirror mirror;
  private final SyncMark syncMark;

  private OpenDatabase(Path data) {
    this.mirror = new ManifestMirror(data);
    this.syncMark = new SyncMark(data);
  }

  /**
   * Opens or creates the database in {@code directory.data()}.
   *
   * @throws StorageException naming the directory, when RocksDB finds it damaged
   */
  static OpenDatabase open(DataDirectory directory, List<Table> tables, RocksDbSettings settings) {
    OpenDatabase opening = new OpenDatabase(directory.data());
    boolean opened = false;
    try {
      opening.openIn(directory, tables, settings);
      opened = true;
      return opening;
    } catch (RocksDBException e) {
      throw refused(directory, settings, e);
    } catch (IOException e) {
      throw new StorageException(directory.path() + " cannot be read: " + e.getMessage(), e);
    } finally {
      if (!opened) {
        opening.close();
      }
    }
  }

  /**
   * As much as is merged into the base level at once. A larger level would be rewritten for little
   * new data; a smaller one only passes each row on, and adds a level that reads must search.
   */
  static long baseLevelBytes(RocksDbSettings settings) {
    return Math.max(MIN_BASE_LEVEL_BYTES, LOADED_FILES * settings.flushBytes());
  }

  RocksDB db() {
    return db;
  }

  /** Syncs RocksDB's own log. */
  void syncLog() throws RocksDBException {
    long sequence = db.getLatestSequenceNumber();
    db.flushWal(true);
    syncMark.advance(sequence);
  }

  SyncMark syncMark() {
    return syncMark;
  }

  ManifestMirror mirror() {
    return mirror;
  }

  /** The handle of a table, or null. */
  @Nullable ColumnFamilyHandle handle(Table table) {
    return handles.get(table);
  }

  /** A writer of table files as the database has them. */
  SstFileWriter newTableFile() {
    return new SstFileWriter(fileEnvironment, fileOptions);
  }

  Iterable<ColumnFamilyHandle> handles() {
    return handles.values();
  }

  /** Adds up a numeric property over all tables. */
  long sum(String property) throws RocksDBException {
    long sum = 0;
    for (ColumnFamilyHandle handle : handles()) {
      sum += db.getLongProperty(handle, property);
    }
    return sum;
  }

  /** Keeps {@code reference} until the database is closed; the last kept goes first. */
  <T extends AbstractNativeReference> T keep(T reference) {
    natives.push(reference);
    return reference;
  }

  @Override
  public void close() {
    while (!natives.isEmpty()) {
      natives.pop().close();
    }
  }

  private void openIn(DataDirectory directory, List<Table> tables, RocksDbSettings settings)
      throws RocksDBException, IOException {
    Path data = directory.data();
    boolean create = isNew(directory);
    ColumnFamilyOptions familyOptions = familyOptions(settings);
    List<ColumnFamilyDescriptor> families = new ArrayList<>();
    families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions));
    for (Table table : tables) {
      byte[] name = table.name().getBytes(StandardCharsets.UTF_8);
      if (!isDefault(table.name())) {
        families.add(new ColumnFamilyDescriptor(name, familyOptions));
      }
    }
    if (!create) {
      refuseDamagedManifest(directory);
      mirror.dropTornEdit();
      refuseUnknownTables(directory, tables);
    }
    List<ColumnFamilyHandle> opened = new ArrayList<>();
    DBOptions options = databaseOptions(settings, create);
    fileOptions = keep(new Options(options, familyOptions));
    fileEnvironment = keep(new EnvOptions()).setBytesPerSync(BYTES_PER_SYNC);
    if (!create && hasAllSyncedWrites(data, options, families)) {
      options.setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
    }
    db = keep(RocksDB.open(options, data.toString(), families, opened));
    opened.forEach(this::keep);
    mirror.update();
    syncMark.reset(db.getLatestSequenceNumber());
    for (ColumnFamilyHandle handle : opened) {
      String name = new String(handle.getName(), StandardCharsets.UTF_8);
      Table table = new Table(name);
      if (tables.contains(table)) {
        handles.put(table, handle);
      }
    }
  }

  /**
   * Whether there is no database yet. If CURRENT is missing, RocksDB assumes a new directory and
   * deletes the files that it does not know, which is all of them. So a directory that still holds
   * data is refused.
   */
  private static boolean isNew(DataDirectory directory) throws IOException {
    if (Files.exists(directory.data().resolve("CURRENT"))) {
      return false;
    }
    try (Stream<Path> files = Files.list(directory.data())) {
      List<Path> withData =
          files.filter(file -> file.toString().matches(".*\\.(sst|log|blob)")).sorted().toList();
      if (!withData.isEmpty()) {
        throw new StorageException(
            directory.path()
                + " is damaged: it holds "
                + directory.path().relativize(withData.get(0))
                + " but no data/CURRENT; restore a copy or give an empty directory");
      }
    }
    return true;
  }

  /**
   * Whether RocksDB's log is whole up to the {@link SyncMark}, so that it may end at its first gap.
   * Changes nothing.
   */
  private boolean hasAllSyncedWrites(
      Path data, DBOptions options, List<ColumnFamilyDescriptor> families) throws IOException {
    OptionalLong synced = syncMark.read();
    try (Stream<Path> files = Files.list(data)) {
      if (synced.isEmpty()
          || files.noneMatch(
              file -> file.toString().endsWith(".log") && file.toFile().length() > 0)) {
        return false;
      }
    }
    List<ColumnFamilyHandle> opened = new ArrayList<>();
    try (DBOptions lenient =
            new DBOptions(options).setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
        RocksDB trial = RocksDB.openReadOnly(lenient, data.toString(), families, opened)) {
      opened.forEach(ColumnFamilyHandle::close);
      return trial.getLatestSequenceNumber() >= synced.getAsLong();
    } catch (RocksDBException e) {
      // The strict opening reports the damage.
      return false;
    }
  }

  private void refuseDamagedManifest(DataDirectory directory) throws IOException {
    Path damaged = mirror.findDamage();
    if (damaged != null) {
      throw new StorageException(
          "%s is damaged: %s is missing, unreadable or corrupt; a salvage restores it from its mirror"
              .formatted(directory.path(), damaged));
    }
  }

  private void refuseUnknownTables(DataDirectory directory, List<Table> tables)
      throws RocksDBException {
    try (Options options = new Options()) {
      for (byte[] family : RocksDB.listColumnFamilies(options, directory.data().toString())) {
        String name = new String(family, StandardCharsets.UTF_8);
        if (!isDefault(name) && tables.stream().noneMatch(table -> table.name().equals(name))) {
          throw StorageException.unknownTable(directory.path(), name);
        }
      }
    }
  }

  private static boolean isDefault(String name) {
    return name.equals("default");
  }

  private DBOptions databaseOptions(RocksDbSettings settings, boolean create) {
    Properties verified = new Properties();
    // A log that was synced and then switched away from must be there, whole, at the next opening.
    verified.setProperty("track_and_verify_wals_in_manifest", "true");
    List<AbstractEventListener> listeners = List.of(keep(mirror.newListener()));
    return keep(DBOptions.getDBOptionsFromProps(verified))
        .setListeners(listeners)
        .setCreateIfMissing(create)
        .setCreateMissingColumnFamilies(true)
        .setParanoidChecks(true)
        .setUseDirectReads(settings.directReads())
        .setWalRecoveryMode(settings.walRecovery())
        .setMaxOpenFiles(settings.maxOpenFiles())
        .setMaxBackgroundJobs(settings.backgroundJobs())
        // The merge into the base level is one job, which all others would wait for.
        .setMaxSubcompactions(settings.compactionThreads())
        .setBytesPerSync(BYTES_PER_SYNC)
        .setDelayedWriteRate(FIRST_DELAYED_RATE_BYTES)
        .setMaxManifestFileSize(MANIFEST_LIMIT_BYTES)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(INFO_LOG_LIMIT_BYTES)
        .setKeepLogFileNum(INFO_LOG_FILES);
  }

  private ColumnFamilyOptions familyOptions(RocksDbSettings settings) {
    // Indexes and filters live in the cache with the blocks, so that one bound holds for all.
    // They are cut up, because a part of the cache takes nothing larger than itself: the filter of
    // a large file would be read from the disk for every row.
    BlockBasedTableConfig format =
        new BlockBasedTableConfig()
            .setBlockCache(
                keep(
                    new LRUCache(
                        settings.blockCacheSizeBytes(), CACHE_SHARD_BITS, false, INDEX_SHARE)))
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setPinTopLevelIndexAndFilter(true)
            .setBlockSize(BLOCK_SIZE_BYTES)
            .setFilterPolicy(keep(new BloomFilter(BLOOM_BITS_PER_KEY)))
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    return keep(new ColumnFamilyOptions())
        .setTableFormatConfig(format)
        .setWriteBufferSize(settings.memtableSizeBytes())
        .setMaxWriteBufferNumber(settings.memtables())
        .setCompressionType(settings.compression())
        .setLevel0FileNumCompactionTrigger(LOADED_FILES)
        .setMaxBytesForLevelBase(baseLevelBytes(settings))
        .setLevelCompactionDynamicLevelBytes(true);
  }

  private static StorageException refused(
      DataDirectory directory, RocksDbSettings settings, RocksDBException e) {
    String reason = String.valueOf(e.getMessage());
    if (reason.contains("While lock file")) {
      return new StorageException(
          directory.path() + " is open in another process; stop that one or give another directory",
          e);
    }
    boolean damaged = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    // RocksDB names the file unless it is the log.
    boolean inLog = damaged && !reason.contains("MANIFEST") && !reason.contains("CURRENT");
    return new StorageException(
        directory.path()
            + (damaged ? " is damaged: " : " cannot be opened, the disk fails or it is damaged: ")
            + reason.replaceAll("\\s+", " ")
            + "; "
            + (inLog
                ? settings.log().adviceWhenDamaged()
                : "restore a copy or give an empty directory"),
        e);
  }
}
