package io.cartwheel.storage.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.storage.BackingStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rows in a file. */
@Tag("long")
@Tag("storage")
class SqliteEngineTest extends JdbcContract {
  @Override
  Map<String, String> connection() {
    return Map.of();
  }

  @Test
  void aFileWithoutRowIdsIsConverted_alsoAfterAnAttemptThatWasCutOff()
      throws SQLException, IOException {
    Path directory = temporary.resolve("db");
    String longKey = "l".repeat(2_000);
    try (BackingStore store = bare(directory)) {
      load(store, Map.of(bytes("a"), bytes("1"), bytes(longKey), bytes("2")));
    }
    Path file = directory.resolve("data/rows.db");
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement sql = connection.createStatement()) {
      sql.executeUpdate("ALTER TABLE cartwheel_t_rows RENAME TO earlier");
      sql.executeUpdate(Dialect.SQLITE.createRows("cartwheel_t_rows") + " WITHOUT ROWID");
      sql.executeUpdate("INSERT INTO cartwheel_t_rows SELECT * FROM earlier");
      sql.executeUpdate("DROP TABLE earlier");
      sql.executeUpdate("PRAGMA auto_vacuum = NONE");
      sql.executeUpdate("VACUUM");
    }
    Path copy = Files.writeString(directory.resolve("data/rows.db.converting"), "half a copy");

    try (BackingStore store = bare(directory)) {
      assertEquals(List.of("a=1", longKey + "=2"), range(store, ROWS, null, null));
    }

    assertFalse(Files.exists(copy));
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file)) {
      assertEquals(0, SqliteFile.number(connection, "SELECT SUM(wr) FROM pragma_table_list"));
      assertEquals(SqliteFile.INCREMENTAL, SqliteFile.number(connection, "PRAGMA auto_vacuum"));
    }
  }
}
