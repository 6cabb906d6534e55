package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskUsage;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The space of tables on a server, which reuses the pages of deleted rows but shrinks a file only
 * by rebuilding the table. A rebuild cannot be cut into steps and, in PostgreSQL, blocks reads. So
 * only tables with few live rows are rebuilt; larger ones are left to the server's administrator.
 */
final class ServerSpace implements TableSpace {
  /** A table with more live data is not rebuilt. */
  private static final long MOST_REBUILT_BYTES = 256 << 20;

  /** About what a row takes besides its key and value: header, checksum and index entry. */
  private static final int ROW_OVERHEAD_BYTES = 64;

  private static final int PAGE_ROWS = 1_000;

  private final Database database;
  private final List<String> tables = new ArrayList<>();
  private final AtomicBoolean isChanged = new AtomicBoolean(true);
  private volatile DiskUsage measured = DiskUsage.NONE;

  ServerSpace(Database database, Collection<JdbcFiles.TableNames> names) {
    this.database = database;
    names.forEach(its -> tables.addAll(List.of(its.rows(), its.notes())));
  }

  @Override
  public void onChanged(int rows) {
    isChanged.set(true);
  }

  @Override
  public DiskUsage usage() {
    boolean isDue = isChanged.getAndSet(false);
    try {
      if (isDue) {
        measured = tables.stream().map(this::usageOf).reduce(DiskUsage.NONE, DiskUsage::plus);
        isDue = false;
      }
      return measured;
    } finally {
      if (isDue) {
        isChanged.set(true);
      }
    }
  }

  /** Pages are half full at worst, so only a table of twice its live size is surely bloated. */
  private DiskUsage usageOf(String table) {
    long sizeBytes = database.read(connection -> sizeBytes(connection, table));
    long limitBytes = Math.min(sizeBytes / 2, MOST_REBUILT_BYTES);
    long liveBytes = liveBytes(table, limitBytes);
    return DiskUsage.ofLive(sizeBytes, liveBytes < limitBytes ? liveBytes : sizeBytes);
  }

  private long sizeBytes(Connection connection, String table) throws SQLException {
    boolean isPostgreSql = database.dialect() == Dialect.POSTGRESQL;
    if (!isPostgreSql) {
      // InnoDB's figures are statistics, which lag behind.
      try (Statement analyze = connection.createStatement()) {
        analyze.execute("ANALYZE NO_WRITE_TO_BINLOG TABLE " + table);
      }
    }
    try (PreparedStatement query =
        connection.prepareStatement(
            isPostgreSql
                ? "SELECT pg_total_relation_size(to_regclass(?))"
                : "SELECT data_length + index_length + data_free FROM information_schema.tables"
                    + " WHERE table_schema = DATABASE() AND table_name = ?")) {
      query.setString(1, table);
      try (ResultSet found = query.executeQuery()) {
        return found.next() ? found.getLong(1) : 0;
      }
    }
  }

  /** Adds up the rows, but stops once it has reached {@code limitBytes}. */
  private long liveBytes(String table, long limitBytes) {
    RowTable rows = new RowTable(table, database.dialect());
    long bytes = 0;
    byte[] from = new byte[0];
    while (bytes < limitBytes) {
      byte[] begin = from;
      NavigableMap<byte[], Long> sizes = new TreeMap<>(Arrays::compareUnsigned);
      boolean hasMore =
          database.read(c -> rows.sizes(c, begin, IndexKey.END, PAGE_ROWS, sizes) != null);
      bytes += sizes.values().stream().mapToLong(size -> size + ROW_OVERHEAD_BYTES).sum();
      if (!hasMore) {
        break;
      }
      from = IndexKey.next(sizes.lastKey());
    }
    return bytes;
  }

  @Override
  public Compaction compaction() {
    return Compaction.inOrder(
        tables.stream().map(table -> Compaction.once(() -> rebuildIfBloated(table))).toList());
  }

  private void rebuildIfBloated(String table) {
    if (usageOf(table).reclaimableBytes() > 0) {
      isChanged.set(true);
      database.maintain(
          database.dialect() == Dialect.POSTGRESQL
              ? "VACUUM FULL " + table
              : "ALTER TABLE " + table + " FORCE");
    }
  }

  /** The server has a disk of its own. */
  @Override
  public long compactionRoomBytes() {
    return 0;
  }
}
