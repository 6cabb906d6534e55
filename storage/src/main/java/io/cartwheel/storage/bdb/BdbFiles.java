package io.cartwheel.storage.bdb;

import com.sleepycat.je.Database;
import com.sleepycat.je.DatabaseConfig;
import com.sleepycat.je.DatabaseEntry;
import com.sleepycat.je.DatabaseException;
import com.sleepycat.je.DbInternal;
import com.sleepycat.je.Durability;
import com.sleepycat.je.Environment;
import com.sleepycat.je.EnvironmentConfig;
import com.sleepycat.je.EnvironmentStats;
import com.sleepycat.je.Transaction;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.RowFiles;
import io.cartwheel.storage.SealFile;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An open Berkeley DB: a database for each table.
 *
 * <p>Its log ends at the first thing in the last file that is wrong, without a word. So each {@link
 * #seal} is counted in the database and in a {@link SealFile}, and an opening that finds fewer is
 * refused. A commit after the gap proves no damage, since a power loss can keep later pages and
 * lose earlier ones.
 */
final class BdbFiles implements RowFiles {
  private static final String TABLE = "table.";
  private static final String SEALED = "SEALED";
  private static final DatabaseEntry COUNT =
      new DatabaseEntry("seals".getBytes(StandardCharsets.US_ASCII));
  static final long LOG_FILE_BYTES = 64 << 20;

  /** So many rows in one transaction keep it from holding up others for long. */
  private static final int TRANSACTION_ROWS = 500;

  /** Free space is checked for this much ahead, so that not every row needs a system call. */
  private static final long CHECKED_ROOM_BYTES = 1 << 20;

  /** So many bytes are looked at to tell how long rows are. */
  private static final long SAMPLE_BYTES = 16 << 10;

  private final Path data;
  private final Environment environment;
  private final Map<Table, Database> databases = new LinkedHashMap<>();
  private final Database seals;
  private final boolean walksValues;
  private final BdbSpace space;
  private final Set<BdbIterator> iterators = ConcurrentHashMap.newKeySet();
  private long temporaries;

  private BdbFiles(Path data, Environment environment, List<Table> tables, boolean walksValues) {
    this.walksValues = walksValues;
    this.data = data;
    this.environment = environment;
    this.space = new BdbSpace(data, environment);
    DatabaseConfig config = new DatabaseConfig().setAllowCreate(true).setTransactional(true);
    this.seals = environment.openDatabase(null, SEALED, config);
    config.setKeyPrefixing(true);
    for (Table table : tables) {
      databases.put(table, environment.openDatabase(null, TABLE + table.name(), config));
    }
  }

  /**
   * Opens or creates the files in {@code data}.
   *
   * @param directory for messages
   * @param isSalvaged whether iterators give only keys, and no thread of its own meets the damage
   * @throws StorageException where they are damaged, or hold another table
   */
  static BdbFiles open(
      Path directory, Path data, List<Table> tables, BdbSettings settings, boolean isSalvaged) {
    EnvironmentConfig config = new EnvironmentConfig().setAllowCreate(true).setTransactional(true);
    config.setDurability(Durability.COMMIT_NO_SYNC);
    config.setConfigParam(EnvironmentConfig.MAX_MEMORY, "" + settings.cacheSizeBytes());
    config.setConfigParam(EnvironmentConfig.LOG_FILE_MAX, "" + LOG_FILE_BYTES);
    config.setConfigParam(EnvironmentConfig.CLEANER_MIN_UTILIZATION, "" + settings.usedPercent());
    config.setConfigParam(EnvironmentConfig.FILE_LOGGING_LEVEL, "OFF");
    // By default it refuses to write where less than 5 GB of the disk are free.
    config.setConfigParam(EnvironmentConfig.FREE_DISK, "0");
    if (isSalvaged) {
      config.setConfigParam(EnvironmentConfig.ENV_RUN_CLEANER, "false");
      config.setConfigParam(EnvironmentConfig.ENV_RUN_VERIFIER, "false");
      config.setConfigParam(EnvironmentConfig.ENV_RUN_IN_COMPRESSOR, "false");
    }
    Environment environment = null;
    boolean opened = false;
    try {
      String seal = SealFile.prepare(data, ".jdb");
      long sealed = seal == null ? 0 : SealFile.parse(seal);
      environment = new Environment(data.toFile(), config);
      refuseUnknownTables(directory, environment, tables);
      BdbFiles files = new BdbFiles(data, environment, tables, !isSalvaged);
      files.refuseLostSeals(sealed);
      opened = true;
      return files;
    } catch (IOException | DatabaseException e) {
      throw StorageException.damaged(directory, String.valueOf(e.getMessage()), e);
    } finally {
      if (!opened && environment != null) {
        closeQuietly(environment);
      }
    }
  }

  /**
   * Closes files that are refused, while databases may still be open. {@link Environment#close}
   * would write a checkpoint of the damaged tree, and its failure would hide the refusal.
   */
  private static void closeQuietly(Environment environment) {
    try {
      DbInternal.getNonNullEnvImpl(environment).abnormalClose();
    } catch (DatabaseException | IllegalStateException e) {
      return;
    }
  }

  private static void refuseUnknownTables(
      Path directory, Environment environment, List<Table> tables) {
    for (String name : environment.getDatabaseNames()) {
      if (name.startsWith(TABLE)
          && tables.stream().noneMatch(table -> name.equals(TABLE + table.name()))) {
        throw StorageException.unknownTable(directory, name.substring(TABLE.length()));
      }
    }
  }

  private void refuseLostSeals(long sealed) throws IOException {
    if (countSeals() < sealed) {
      throw new IOException("the last changes are missing");
    }
  }

  private long countSeals() {
    byte[] count = BdbEntries.get(seals, COUNT.getData());
    return count == null ? 0 : ByteBuffer.wrap(count).getLong();
  }

  /** The database of a table. */
  @SuppressWarnings("NullAway")
  private Database database(Table table) {
    return databases.get(table);
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    return BdbEntries.get(database(table), key);
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    BdbIterator iterator =
        new BdbIterator(
            database(table), this::newTemporary, from, to, walksValues, iterators::remove);
    iterators.add(iterator);
    return iterator;
  }

  @Override
  public void put(Table table, Iterator<WriteBatch.Operation> rows) {
    Database database = database(table);
    while (rows.hasNext()) {
      putSome(database, rows);
    }
  }

  private void putSome(Database database, Iterator<WriteBatch.Operation> rows) {
    Transaction transaction = environment.beginTransaction(null, null);
    boolean done = false;
    long roomBytes = 0;
    try {
      for (int i = 0; i < TRANSACTION_ROWS && rows.hasNext(); i++) {
        WriteBatch.Operation row = rows.next();
        long rowBytes = row.key().length + (row.value() == null ? 0L : row.value().length);
        if (rowBytes >= roomBytes) {
          roomBytes = rowBytes + CHECKED_ROOM_BYTES;
          space.requireRoom(roomBytes);
        }
        roomBytes -= rowBytes;
        DatabaseEntry key = new DatabaseEntry(row.key());
        iterators.forEach(iterator -> iterator.beforeChange(database, row.key()));
        if (row.value() == null) {
          database.delete(transaction, key);
        } else {
          database.put(transaction, key, new DatabaseEntry(row.value()));
        }
      }
      transaction.commit();
      done = true;
    } finally {
      if (!done) {
        transaction.abort();
      }
    }
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    Database database = database(table);
    byte[] first = from == null ? new byte[0] : from;
    long rows =
        BdbEntries.count(database, first) - (to == null ? 0 : BdbEntries.count(database, to));
    NavigableMap<byte[], byte[]> sample = BdbEntries.read(database, first, to, SAMPLE_BYTES, true);
    long bytes = 0;
    for (Map.Entry<byte[], byte[]> row : sample.entrySet()) {
      bytes += row.getKey().length + row.getValue().length;
    }
    return rows <= 0 || sample.isEmpty() ? 0 : rows * bytes / sample.size();
  }

  @Override
  public Map<String, Long> gauges() {
    EnvironmentStats stats = environment.getStats(null);
    return Map.of(
        "cache-used-bytes", stats.getCacheTotalBytes(),
        "file-size-bytes", stats.getTotalLogSize());
  }

  @Override
  public void seal() throws IOException {
    long count = countSeals() + 1;
    byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    seals.put(null, COUNT, new DatabaseEntry(bytes));
    environment.flushLog(true);
    SealFile.write(data, Long.toString(count));
  }

  /** A database for a while; it is gone when closed. Not from two threads at once. */
  private Database newTemporary() {
    DatabaseConfig config = new DatabaseConfig().setAllowCreate(true).setTemporary(true);
    return environment.openDatabase(null, "temporary." + temporaries++, config);
  }

  @Override
  public DiskUsage diskUsage() {
    return space.usage();
  }

  @Override
  public Compaction compaction() {
    return space.compaction();
  }

  @Override
  public long compactionRoomBytes() {
    return space.compactionRoomBytes();
  }

  @Override
  public void close() {
    // After a failure only the environment can be closed; until then, the files cannot be reopened.
    if (environment.isValid()) {
      iterators.forEach(BdbIterator::close);
      databases.values().forEach(Database::close);
      seals.close();
    }
    environment.close();
  }
}
