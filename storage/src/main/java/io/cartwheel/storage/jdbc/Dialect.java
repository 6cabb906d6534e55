package io.cartwheel.storage.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;

/**
 * Everything in which the databases differ. All of them compare the columns that are used here as
 * unsigned bytes, shorter first, and their {@code LENGTH} counts bytes.
 */
enum Dialect {
  MARIADB(
      "org.mariadb.jdbc.Driver",
      "VARBINARY(" + IndexKey.LONGEST_BYTES + ")",
      "LONGBLOB",
      " ENGINE=InnoDB ROW_FORMAT=DYNAMIC",
      "ON DUPLICATE KEY UPDATE v = VALUES(v), checksum = VALUES(checksum)") {
    @Override
    Map<String, String> properties() {
      return Map.of(
          "connectTimeout", "" + CONNECT_MILLIS,
          "socketTimeout", "" + ANSWER_MILLIS,
          "tcpKeepAlive", "true",
          "useServerPrepStmts", "true",
          "useBulkStmts", "true");
    }

    /* Else a value that does not fit would be cut. */
    @Override
    String firstStatement() {
      return "SET SESSION sql_mode = 'STRICT_ALL_TABLES'";
    }

    @Override
    void requireDurable(Connection connection) throws SQLException {
      require(
          connection,
          "SELECT @@innodb_flush_log_at_trx_commit",
          "1",
          "innodb_flush_log_at_trx_commit");
    }

    /* The server would hang up while the row is being sent, which looks like an outage. */
    @Override
    void requireTakes(Connection connection, long rowBytes) throws SQLException {
      if (rowBytes < LONG_ROW_BYTES) {
        return;
      }
      try (Statement statement = connection.createStatement();
          ResultSet most = statement.executeQuery("SELECT @@max_allowed_packet")) {
        if (most.next() && rowBytes > most.getLong(1)) {
          throw new DatabaseFailure(
              "a row has "
                  + rowBytes
                  + " bytes, and the server's max_allowed_packet is "
                  + most.getLong(1)
                  + "; set it higher");
        }
      }
    }
  },

  POSTGRESQL(
      "org.postgresql.Driver",
      "BYTEA",
      "BYTEA",
      "",
      "ON CONFLICT (k) DO UPDATE SET v = excluded.v, checksum = excluded.checksum") {
    @Override
    Map<String, String> properties() {
      return Map.of(
          "connectTimeout",
          "" + CONNECT_MILLIS / 1_000,
          "loginTimeout",
          "" + CONNECT_MILLIS / 1_000,
          "socketTimeout",
          "" + ANSWER_MILLIS / 1_000,
          "tcpKeepAlive",
          "true",
          "reWriteBatchedInserts",
          "true",
          "ApplicationName",
          "cartwheel");
    }

    /*
     * All statements go by the primary key, in its order. But where the planner knows little of a
     * table, as of a new one, it would rather read and sort all that is left for each page.
     */
    @Override
    String firstStatement() {
      return "SET synchronous_commit = on; SET enable_sort = off; SET enable_seqscan = off";
    }

    @Override
    void requireDurable(Connection connection) throws SQLException {
      require(connection, "SHOW fsync", "on", "fsync");
    }
  },

  SQLITE("org.sqlite.JDBC", "BLOB", "BLOB", "", "") {
    @Override
    Map<String, String> properties() {
      return Map.of(
          "journal_mode", "WAL",
          "synchronous", "FULL",
          "busy_timeout", "" + ANSWER_MILLIS,
          "transaction_mode", "IMMEDIATE");
    }

    /* Else the write-ahead log would keep the size of the largest transaction. */
    @Override
    String firstStatement() {
      return "PRAGMA journal_size_limit = " + (8 << 20);
    }

    /* An update would leave a shrunken row alone in its page; a delete merges sparse pages. */
    @Override
    String upsert(String name) {
      return "INSERT OR REPLACE INTO " + name + " (k, whole_key, v, checksum) VALUES (?, ?, ?, ?)";
    }

    @Override
    void requireDurable(Connection connection) {
      // The properties have seen to it.
    }
  };

  /** So long may a server take to let somebody in. */
  static final int CONNECT_MILLIS = 10_000;

  /** So long may it be silent; statements are small enough to take much less. */
  static final int ANSWER_MILLIS = 5_000;

  /** For a shorter row it is not worth asking whether the server takes it. */
  private static final int LONG_ROW_BYTES = 1 << 20;

  private final String driver;
  private final String keyType;
  private final String valueType;
  private final String tableOptions;
  private final String onKnownKey;

  Dialect(String driver, String keyType, String valueType, String tableOptions, String onKnownKey) {
    this.driver = driver;
    this.keyType = keyType;
    this.valueType = valueType;
    this.tableOptions = tableOptions;
    this.onKnownKey = onKnownKey;
  }

  /** That of a url which {@link JdbcSettings} has let through. */
  static Dialect of(String url) {
    return url.startsWith("jdbc:sqlite:")
        ? SQLITE
        : url.startsWith("jdbc:postgresql:") ? POSTGRESQL : MARIADB;
  }

  String driver() {
    return driver;
  }

  /** The url as the driver wants it. */
  static String driverUrl(String url) {
    return url.replaceFirst("^jdbc:mysql:", "jdbc:mariadb:");
  }

  /** What the driver is told unless the url says otherwise. */
  abstract Map<String, String> properties();

  /** Begins each connection. */
  abstract String firstStatement();

  /**
   * Whether a commit is on the disk when it returns; the log in front forgets the rows then.
   *
   * @throws DatabaseFailure saying what to set where it is not
   */
  abstract void requireDurable(Connection connection) throws SQLException;

  /**
   * Whether the server takes a row so long.
   *
   * @throws DatabaseFailure saying what to set where it does not
   */
  void requireTakes(Connection connection, long rowBytes) throws SQLException {}

  private static void require(Connection connection, String query, String value, String setting)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(query)) {
      if (result.next() && !value.equals(result.getString(1))) {
        throw new DatabaseFailure(
            "the server may lose what it has committed: its "
                + setting
                + " is "
                + result.getString(1)
                + "; set it to "
                + value);
      }
    }
  }

  /** Names and values, each a short text. */
  String createRegister(String name) {
    return "CREATE TABLE IF NOT EXISTS "
        + name
        + " (name VARCHAR(100) NOT NULL PRIMARY KEY, value VARCHAR(100) NOT NULL)"
        + (this == MARIADB ? tableOptions : "");
  }

  /** Rows by their {@link IndexKey}; {@code whole_key} is null where that is the key. */
  String createRows(String name) {
    return "CREATE TABLE IF NOT EXISTS "
        + name
        + " (k "
        + keyType
        + " NOT NULL PRIMARY KEY, whole_key "
        + valueType
        + ", v "
        + valueType
        + " NOT NULL, checksum INTEGER NOT NULL)"
        + tableOptions;
  }

  /** What rows were before changes; {@code v} is null where there was none. */
  String createNotes(String name) {
    return "CREATE TABLE IF NOT EXISTS "
        + name
        + " (k "
        + keyType
        + " NOT NULL, change_number BIGINT NOT NULL, whole_key "
        + valueType
        + ", v "
        + valueType
        + ", checksum INTEGER, PRIMARY KEY (k, change_number))"
        + tableOptions;
  }

  /** Takes key, whole key, value and checksum. */
  String upsert(String name) {
    return "INSERT INTO " + name + " (k, whole_key, v, checksum) VALUES (?, ?, ?, ?) " + onKnownKey;
  }
}
