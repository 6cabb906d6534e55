package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a SQLite file the layout that the engine wants: incremental auto-vacuum, so that it can
 * shrink, and tables with row ids. In a {@code WITHOUT ROWID} table the values lie in the key tree,
 * and a search reads each large value that it passes in full.
 *
 * <p>A file of the other layout is copied, and the copy renamed over it, so a crash leaves one or
 * the other. The same statements work on both, so a file that finds no room for a copy stays.
 */
final class SqliteFile {
  /** The value of {@code PRAGMA auto_vacuum} that the engine wants. */
  static final int INCREMENTAL = 2;

  private static final String WITHOUT_ROWID = " WITHOUT ROWID";
  private static final Logger log = LoggerFactory.getLogger(SqliteFile.class);

  private SqliteFile() {}

  /**
   * Creates or converts the file; nobody may have it open.
   *
   * @throws DatabaseFailure if it is damaged
   */
  static void prepare(Path file) throws IOException {
    Path copy = file.resolveSibling(file.getFileName() + ".converting");
    Files.deleteIfExists(copy);
    try {
      if (isCopied(file, copy)) {
        DurableFiles.replace(copy, file);
      }
    } catch (SQLException e) {
      Files.deleteIfExists(copy);
      if (!Failures.isUnavailable(e) && !Failures.isRefusedForNow(e)) {
        throw new DatabaseFailure(e);
      }
      log.warn("{} is not converted at this start: {}", file, Failures.reason(e));
    }
  }

  private static boolean isCopied(Path file, Path copy) throws SQLException {
    Map<String, String> tables;
    try (Connection connection = connect(file);
        Statement statement = connection.createStatement()) {
      tables = tables(connection);
      if (number(connection, "PRAGMA auto_vacuum") == INCREMENTAL
          && tables.values().stream().noneMatch(sql -> sql.endsWith(WITHOUT_ROWID))) {
        return false;
      }
      long usedBytes =
          (number(connection, "PRAGMA page_count") - number(connection, "PRAGMA freelist_count"))
              * number(connection, "PRAGMA page_size");
      // Keys are stored twice in the copy.
      if (!DiskFullException.hasRoom(file, 2 * usedBytes)) {
        log.warn(
            "{} is not converted at this start: that needs {} MB free",
            file,
            (2 * usedBytes) >> 20);
        return false;
      }
      if (!tables.isEmpty()) {
        log.info("converting {} ({} MB) to tables with row ids", file, usedBytes >> 20);
      }
      // A write-ahead log left beside the file would be applied to the copy. This removes it, and
      // fails if another program has the file open.
      statement.execute("PRAGMA journal_mode = DELETE");
    }
    copy(file, tables, copy);
    return true;
  }

  private static void copy(Path file, Map<String, String> tables, Path copy) throws SQLException {
    try (Connection connection = connect(copy);
        Statement statement = connection.createStatement()) {
      statement.executeUpdate("PRAGMA auto_vacuum = " + INCREMENTAL);
      statement.executeUpdate("PRAGMA journal_mode = OFF");
      statement.executeUpdate("PRAGMA synchronous = OFF");
      try (PreparedStatement attach = connection.prepareStatement("ATTACH ? AS original")) {
        attach.setString(1, file.toAbsolutePath().toString());
        attach.executeUpdate();
      }
      for (Map.Entry<String, String> table : tables.entrySet()) {
        String name = table.getKey();
        statement.executeUpdate(table.getValue().replace(WITHOUT_ROWID, ""));
        statement.executeUpdate("INSERT INTO main." + name + " SELECT * FROM original." + name);
      }
    }
  }

  /** The statements that have created the tables, by quoted name. */
  private static Map<String, String> tables(Connection connection) throws SQLException {
    Map<String, String> tables = new LinkedHashMap<>();
    try (Statement query = connection.createStatement();
        ResultSet found =
            query.executeQuery(
                "SELECT printf('\"%w\"', name), sql FROM sqlite_schema"
                    + " WHERE type = 'table' AND name NOT GLOB 'sqlite_*'")) {
      while (found.next()) {
        tables.put(found.getString(1), found.getString(2));
      }
    }
    return tables;
  }

  private static Connection connect(Path file) throws SQLException {
    return DriverManager.getConnection(JdbcSettings.FILE_URL + file.toAbsolutePath());
  }

  /** The first column of a query's first row; 0 if there is none. */
  static long number(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery(query)) {
      return found.next() ? found.getLong(1) : 0;
    }
  }
}
