package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.DiskUsage;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The space of a SQLite file. Deletes leave free pages, and pages that are partly empty. A
 * compaction rewrites rows in key order to fill pages again, and then cuts the free pages off the
 * file. Unlike {@code VACUUM}, it works in small transactions and needs no second copy of the data.
 */
final class SqliteSpace implements TableSpace {
  private static final int STEP_ROWS = 2_000;
  private static final int STEP_PAGES = 2_000;

  /** Longer rows lie in overflow pages, which are always full; they are not rewritten. */
  private static final int LONGEST_REWRITTEN_BYTES = 16 << 10;

  /** One part in this many of a file is unused even after a compaction. */
  private static final int NORMAL_SLACK_PARTS = 10;

  /** For the write-ahead log, and for tombstones that arrive before pages are freed. */
  private static final long MOST_ROOM_BYTES = 64 << 20;

  private final Database database;
  private final Path file;
  private final List<String> tables;

  /** Since {@link #slackBytes} was measured; the first measurement is always due. */
  private final AtomicLong changedRows = new AtomicLong(Integer.MAX_VALUE);

  /** The unused bytes in pages of tables and indexes. */
  private volatile long slackBytes;

  SqliteSpace(Database database, Path file, Collection<JdbcFiles.TableNames> names) {
    this.database = database;
    this.file = file;
    this.tables = names.stream().map(JdbcFiles.TableNames::rows).toList();
  }

  @Override
  public void onChanged(int rows) {
    changedRows.addAndGet(rows);
  }

  @Override
  public DiskUsage usage() {
    long usedBytes = usedBytes();
    return DiskUsage.ofLive(
        number("PRAGMA page_count") * pageBytes(), usedBytes - excessSlackBytes(usedBytes));
  }

  private long usedBytes() {
    return (number("PRAGMA page_count") - number("PRAGMA freelist_count")) * pageBytes();
  }

  private long pageBytes() {
    return number("PRAGMA page_size");
  }

  /**
   * Measuring reads all pages. A changed row empties at most one, so it is repeated only after
   * enough changes to matter.
   */
  private long excessSlackBytes(long usedBytes) {
    long normalBytes = usedBytes / NORMAL_SLACK_PARTS;
    long changed = changedRows.get();
    if (changed * pageBytes() > normalBytes) {
      slackBytes = number("SELECT SUM(unused) FROM dbstat WHERE pagetype <> 'overflow'");
      changedRows.addAndGet(-changed);
    }
    return Math.max(0, slackBytes - normalBytes);
  }

  @Override
  public long compactionRoomBytes() {
    return Math.min(file.toFile().length(), MOST_ROOM_BYTES);
  }

  @Override
  public Compaction compaction() {
    List<Compaction> parts = new ArrayList<>();
    if (number("PRAGMA auto_vacuum") != SqliteFile.INCREMENTAL) {
      parts.add(Compaction.once(this::vacuum));
    } else {
      // Free pages go first: that is quick, and a full disk needs the room.
      parts.add(this::releaseFreePages);
      if (excessSlackBytes(usedBytes()) > 0) {
        tables.forEach(table -> parts.add(new Rewrite(table)));
        parts.add(this::releaseFreePages);
      }
    }
    parts.add(Compaction.once(() -> number("PRAGMA wal_checkpoint(TRUNCATE)")));
    return Compaction.inOrder(parts);
  }

  /** For a file that {@link SqliteFile} had no room to convert; it cannot shrink in steps. */
  private void vacuum() {
    DiskFullException.requireRoom(file, 2 * usedBytes());
    database.maintain("VACUUM");
    onChanged(Integer.MAX_VALUE);
  }

  /** Returns whether there may be more. */
  private boolean releaseFreePages() {
    long freePages = number("PRAGMA freelist_count");
    if (freePages > 0) {
      database.maintain("PRAGMA incremental_vacuum(" + STEP_PAGES + ")");
    }
    return freePages > STEP_PAGES;
  }

  private long number(String query) {
    return database.read(connection -> SqliteFile.number(connection, query));
  }

  /** Deletes the short rows of a table and inserts them again, one range of keys at a time. */
  private final class Rewrite implements Compaction {
    private final RowTable rows;
    private byte[] from = new byte[0];

    Rewrite(String table) {
      this.rows = new RowTable(table, Dialect.SQLITE);
    }

    @Override
    public boolean step() {
      NavigableMap<byte[], Long> sizes = new TreeMap<>(Arrays::compareUnsigned);
      boolean hasMore =
          database.read(c -> rows.sizes(c, from, IndexKey.END, STEP_ROWS, sizes) != null);
      if (!sizes.isEmpty()) {
        database.change(connection -> rewrite(connection, sizes.lastKey()));
        onChanged(sizes.size());
        from = IndexKey.next(sizes.lastKey());
      }
      return hasMore;
    }

    private void rewrite(Connection connection, byte[] last) throws SQLException {
      String range =
          " FROM "
              + rows.name()
              + " WHERE k >= ? AND k <= ? AND LENGTH(v) <= "
              + LONGEST_REWRITTEN_BYTES;
      try (Statement statement = connection.createStatement()) {
        update(connection, "CREATE TEMP TABLE moved AS SELECT *" + range + " ORDER BY k", last);
        update(connection, "DELETE" + range, last);
        statement.executeUpdate("INSERT INTO " + rows.name() + " SELECT * FROM temp.moved");
        statement.executeUpdate("DROP TABLE temp.moved");
      }
    }

    private void update(Connection connection, String sql, byte[] last) throws SQLException {
      try (PreparedStatement update = connection.prepareStatement(sql)) {
        update.setBytes(1, from);
        update.setBytes(2, last);
        update.executeUpdate();
      }
    }
  }
}
