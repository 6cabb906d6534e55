package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.WriteBatch;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The statements on a table of rows. A checksum goes with each row: SQLite has none of its own, and
 * the others need not have theirs switched on.
 */
final class RowTable {
  private static final int DELETED_ROWS = 5_000;

  private final String name;
  private final Dialect dialect;
  private final String upsert;

  RowTable(String name, Dialect dialect) {
    this.name = name;
    this.dialect = dialect;
    this.upsert = dialect.upsert(name);
  }

  String name() {
    return name;
  }

  /** The value, null for none. */
  byte @Nullable [] get(Connection connection, byte[] key) throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT v, checksum FROM " + name + " WHERE k = ?")) {
      query.setBytes(1, IndexKey.of(key));
      try (ResultSet found = query.executeQuery()) {
        return found.next() ? checked(key, found.getBytes(1), found.getInt(2)) : null;
      }
    }
  }

  /** Puts and deletes, with as few messages as there can be. */
  void write(Connection connection, List<WriteBatch.Operation> rows) throws SQLException {
    List<byte[]> deleted = new ArrayList<>();
    try (PreparedStatement put = connection.prepareStatement(upsert)) {
      boolean any = false;
      for (WriteBatch.Operation row : rows) {
        byte[] key = row.key();
        byte[] value = row.value();
        if (value == null) {
          deleted.add(IndexKey.of(key));
          continue;
        }
        dialect.requireTakes(connection, (long) key.length + value.length);
        put.setBytes(1, IndexKey.of(key));
        if (IndexKey.isLong(key)) {
          put.setBytes(2, key);
        } else {
          put.setNull(2, Types.VARBINARY);
        }
        put.setBytes(3, value);
        put.setInt(4, checksum(key, value));
        put.addBatch();
        any = true;
      }
      if (any) {
        put.executeBatch();
      }
    }
    if (!deleted.isEmpty()) {
      try (PreparedStatement delete =
          connection.prepareStatement(
              "DELETE FROM " + name + " WHERE k IN " + marks(deleted.size()))) {
        setAll(delete, 1, deleted);
        delete.executeUpdate();
      }
    }
  }

  /**
   * How many bytes rows have, by their entries in the index.
   *
   * @param most so many entries at most
   * @param into where they go
   * @return the last entry where there may be more, null where these are all
   */
  byte @Nullable [] sizes(
      Connection connection, byte[] from, byte[] to, int most, NavigableMap<byte[], Long> into)
      throws SQLException {
    return sizes(connection, from, to, most, "", into);
  }

  /** The same from the other end of the range. */
  void lastSizes(
      Connection connection, byte[] from, byte[] to, int most, NavigableMap<byte[], Long> into)
      throws SQLException {
    sizes(connection, from, to, most, " DESC", into);
  }

  private byte @Nullable [] sizes(
      Connection connection,
      byte[] from,
      byte[] to,
      int most,
      String direction,
      NavigableMap<byte[], Long> into)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT k, COALESCE(LENGTH(whole_key), LENGTH(k)) + LENGTH(v) FROM "
                + name
                + " WHERE k >= ? AND k < ? ORDER BY k"
                + direction
                + " LIMIT "
                + most)) {
      query.setBytes(1, from);
      query.setBytes(2, to);
      return addSizes(query, most, into);
    }
  }

  /** Adds the sizes that a query finds; returns as {@link #sizes}. */
  static byte @Nullable [] addSizes(
      PreparedStatement query, int most, NavigableMap<byte[], Long> into) throws SQLException {
    int count = 0;
    byte[] last = null;
    try (ResultSet found = query.executeQuery()) {
      while (found.next()) {
        last = found.getBytes(1);
        into.merge(last, found.getLong(2), Math::max);
        count++;
      }
    }
    return count < most ? null : last;
  }

  /** The values of all short keys in a range, by key. */
  void read(Connection connection, byte[] from, byte[] to, NavigableMap<byte[], byte[]> into)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT k, v, checksum FROM "
                + name
                + " WHERE k >= ? AND k < ? AND whole_key IS NULL ORDER BY k")) {
      query.setBytes(1, from);
      query.setBytes(2, to);
      try (ResultSet found = query.executeQuery()) {
        while (found.next()) {
          byte[] key = found.getBytes(1);
          into.put(key, checked(key, found.getBytes(2), found.getInt(3)));
        }
      }
    }
  }

  /** The long keys in a range. */
  void readLongKeys(Connection connection, byte[] from, byte[] to, List<byte[]> into)
      throws SQLException {
    readLongKeys(connection, name, from, to, into);
  }

  /** The same of any table with these columns. */
  static void readLongKeys(
      Connection connection, String name, byte[] from, byte[] to, List<byte[]> into)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT whole_key FROM "
                + name
                + " WHERE k >= ? AND k < ? AND whole_key IS NOT NULL")) {
      query.setBytes(1, from);
      query.setBytes(2, to);
      try (ResultSet found = query.executeQuery()) {
        while (found.next()) {
          into.add(found.getBytes(1));
        }
      }
    }
  }

  /** Deletes all rows, a part at a time. */
  void clear(Database database) {
    delete(database, name, "1 = 1");
  }

  /**
   * Deletes from a table by the index that all have, so many rows at once that no part takes long.
   */
  static void delete(Database database, String table, String condition) {
    byte[] from = new byte[0];
    while (Arrays.compareUnsigned(from, IndexKey.END) < 0) {
      byte[] begin = from;
      byte[] last = database.read(connection -> partEnd(connection, table, begin));
      database.change(connection -> {
        try (PreparedStatement delete =
            connection.prepareStatement(
                "DELETE FROM " + table + " WHERE k >= ? AND k <= ? AND " + condition)) {
          delete.setBytes(1, begin);
          delete.setBytes(2, last);
          delete.executeUpdate();
        }
      });
      from = IndexKey.next(last);
    }
  }

  private static byte[] partEnd(Connection connection, String table, byte[] from)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT k FROM " + table + " WHERE k >= ? ORDER BY k LIMIT 1 OFFSET " + DELETED_ROWS)) {
      query.setBytes(1, from);
      try (ResultSet found = query.executeQuery()) {
        return found.next() ? found.getBytes(1) : IndexKey.END;
      }
    }
  }

  /** Which of some entries are there. */
  List<byte[]> present(Connection connection, List<byte[]> entries) throws SQLException {
    List<byte[]> present = new ArrayList<>();
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT k FROM " + name + " WHERE k IN " + marks(entries.size()))) {
      setAll(query, 1, entries);
      try (ResultSet found = query.executeQuery()) {
        while (found.next()) {
          present.add(found.getBytes(1));
        }
      }
    }
    return present;
  }

  /**
   * As many question marks in brackets, or some more: so the database sees few different
   * statements.
   */
  static String marks(int count) {
    return "(?" + ", ?".repeat(marked(count) - 1) + ")";
  }

  private static int marked(int count) {
    return count == 1 ? 1 : 2 * Integer.highestOneBit(count - 1);
  }

  /** Sets what {@link #marks} stands for; returns the place of the next parameter. */
  static int setAll(PreparedStatement statement, int place, List<byte[]> entries)
      throws SQLException {
    int count = marked(entries.size());
    for (int i = 0; i < count; i++) {
      statement.setBytes(place + i, entries.get(Math.min(i, entries.size() - 1)));
    }
    return place + count;
  }

  /**
   * The value.
   *
   * @throws DatabaseFailure if it is not the one that was written under this key
   */
  static byte[] checked(byte[] key, byte[] value, int checksum) {
    if (checksum(key, value) != checksum) {
      throw new DatabaseFailure("a row has a wrong checksum");
    }
    return value;
  }

  private static int checksum(byte[] key, byte[] value) {
    CRC32C sum = new CRC32C();
    sum.update(key);
    sum.update(value);
    return (int) sum.getValue();
  }
}
