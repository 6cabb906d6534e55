package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.Rollback;
import io.cartwheel.storage.RowFiles;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tables of a database that {@link Opening} has found to be ours. A change is a transaction of some
 * rows, on the disk when it ends; one that was cut off may be made once more.
 */
final class JdbcFiles implements RowFiles {
  /** What a transaction may hold keeps it from holding up others, and under servers' limits. */
  private static final int TRANSACTION_ROWS = 1_000;

  private static final long TRANSACTION_BYTES = 4 << 20;

  private final Database database;
  private final Database.Change fence;
  private final Moments moments;
  private final TableSpace space;
  private final Map<Table, Tables> tables = new LinkedHashMap<>();

  /** Null for a file, which cannot go back without its directory. */
  private @Nullable RollbackWatch watch;

  /** What a table is in the database. */
  private static final class Tables {
    final RowTable rows;
    final Notes notes;

    /** There are no notes of changes up to this one. */
    long forgotten;

    Tables(RowTable rows, Notes notes) {
      this.rows = rows;
      this.notes = notes;
    }
  }

  /**
   * @param database closed with this
   * @param names names in the database, by table
   * @param firstChange above all numbers of changes that any process has used
   * @param fence throws where another process has opened the tables since; begins each change
   * @param space measures and compacts these tables
   */
  JdbcFiles(
      Database database,
      Map<Table, TableNames> names,
      long firstChange,
      Database.Change fence,
      TableSpace space) {
    this.space = space;
    this.database = database;
    this.fence = fence;
    this.moments = new Moments(firstChange);
    names.forEach((table, its) -> {
      RowTable rows = new RowTable(its.rows(), database.dialect());
      tables.put(table, new Tables(rows, new Notes(its.notes(), rows)));
    });
  }

  /** Starts a watch, which is closed with the tables. */
  void startWatch(RollbackWatch ofServer) throws IOException {
    ofServer.start(database, moments.nextChange());
    watch = ofServer;
  }

  /** What a table and the notes of its changes are called in the database. */
  record TableNames(String rows, String notes) {}

  @SuppressWarnings("NullAway")
  private Tables tables(Table table) {
    return tables.get(table);
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    return database
        .read(connection -> Optional.ofNullable(tables(table).rows.get(connection, key)))
        .orElse(null);
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    Tables its = tables(table);
    return new JdbcIterator(database, its.rows, its.notes, moments, from, to);
  }

  @Override
  public void put(Table table, Iterator<WriteBatch.Operation> rows) {
    Tables its = tables(table);
    forgetNotes(its);
    while (rows.hasNext()) {
      putSome(its, nextSome(rows));
    }
  }

  private static List<WriteBatch.Operation> nextSome(Iterator<WriteBatch.Operation> rows) {
    List<WriteBatch.Operation> some = new ArrayList<>();
    long bytes = 0;
    while (rows.hasNext() && some.size() < TRANSACTION_ROWS && bytes < TRANSACTION_BYTES) {
      WriteBatch.Operation row = rows.next();
      byte[] value = row.value();
      some.add(row);
      bytes += row.key().length + (value == null ? 0 : value.length);
    }
    return some;
  }

  /** A walk that begins now may see any part of it, as {@link RowFiles} has it. */
  private void putSome(Tables its, List<WriteBatch.Operation> some) {
    long change = moments.nextChange();
    List<byte[]> walked = new ArrayList<>();
    for (WriteBatch.Operation row : some) {
      byte[] entry = IndexKey.of(row.key());
      if (moments.latestAt(its.rows, entry) != Moments.NOBODY) {
        walked.add(entry);
      }
    }
    database.change(connection -> {
      if (watch != null) {
        watch.record(connection, change);
      }
      fence.make(connection);
      if (!walked.isEmpty()) {
        its.notes.take(connection, change, walked, entry -> moments.latestAt(its.rows, entry));
      }
      its.rows.write(connection, some);
    });
    if (watch != null) {
      watch.onCommitted(change);
    }
    space.onChanged(some.size());
  }

  /**
   * Removes what an earlier process has left of its walks.
   *
   * @param isNew whether rows are left from an opening that was not finished; they go, too
   */
  void clean(boolean isNew) {
    for (Tables its : tables.values()) {
      its.notes.forget(database, Long.MAX_VALUE);
      if (isNew) {
        its.rows.clear(database);
      }
    }
  }

  /** Also those of walks that are closed, which do not wait for the database. */
  private void forgetNotes(Tables its) {
    long oldest = moments.oldest();
    if (oldest > its.forgotten && its.notes.mayBeSince(its.forgotten)) {
      its.notes.forget(database, oldest);
      its.forgotten = oldest;
    }
  }

  /** A transaction is on the disk when it ends. */
  @Override
  public void seal() throws IOException {
    if (watch != null) {
      watch.seal();
    }
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    byte[] begin = from == null ? new byte[0] : IndexKey.lowest(from);
    byte[] end = to == null ? IndexKey.END : IndexKey.highest(to);
    return database.read(connection -> SizeEstimate.of(connection, tables(table).rows, begin, end));
  }

  /**
   * {@code connections-used}, of {@code storage.jdbc.connections}. Never waits for the database.
   */
  @Override
  public Map<String, Long> gauges() {
    return Map.of("connections-used", (long) database.connectionsInUse());
  }

  @Override
  public DiskUsage diskUsage() {
    return space.usage();
  }

  @Override
  public Compaction compaction() {
    return Compaction.inOrder(
        List.of(
            Compaction.once(() -> tables.values().forEach(this::forgetNotes)), space.compaction()));
  }

  @Override
  public @Nullable Rollback rollback() {
    return watch == null ? null : watch.rollback();
  }

  /** Even an idle node asks this every second, and so learns what a probe has found. */
  @Override
  public long compactionRoomBytes() {
    if (watch != null) {
      watch.requireNoLoss();
    }
    return space.compactionRoomBytes();
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.close();
    }
    database.close();
  }
}
