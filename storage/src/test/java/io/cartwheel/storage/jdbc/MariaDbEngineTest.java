package io.cartwheel.storage.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.UnavailableException;
import io.cartwheel.storage.WriteBatch.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Rows on a server of MariaDB. */
class MariaDbEngineTest extends ServerContract {
  @BeforeAll
  static void start() throws IOException {
    server = DatabaseServer.mariaDb();
  }

  /** Half of what the server takes at once is more than one transaction should have. */
  @Test
  void aRowThatTheServerNeverTakesIsNoOutage() {
    try (BackingStore engine = bare(temporary.resolve("db"))) {
      List<Operation> rows = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        rows.add(
            new Operation(ROWS, bytes("k" + i), new byte[i % 2 == 0 ? 3_900_000 : 16_000_000]));
      }
      engine.load(ROWS, rows);
      assertEquals(16_000_000, engine.get(ROWS, bytes("k3")).length);

      List<Operation> tooLong = List.of(new Operation(ROWS, bytes("l"), new byte[17_000_000]));
      StorageException failure =
          assertThrows(StorageException.class, () -> engine.load(ROWS, tooLong));
      assertFalse(failure instanceof UnavailableException, failure.getMessage());
      // Not the server's words: it hangs up on such a row, and then its reason may be lost.
      assertTrue(
          failure.getMessage().contains("max_allowed_packet is 16777216; set it higher"),
          failure.getMessage());
    }
  }

  @Test
  void aRowThatTheServerRefusedIsThereOnceItTakesIt() throws SQLException {
    Path directory = temporary.resolve("db");
    StorageEngine engine = open(directory);
    put(engine, ROWS, bytes("long"), new byte[17_000_000]);
    assertThrows(StorageException.class, engine::close);
    execute("SET GLOBAL max_allowed_packet = 64 * 1024 * 1024");
    try {
      assertEquals(17_000_000, open(directory).get(ROWS, bytes("long")).length);
    } finally {
      execute("SET GLOBAL max_allowed_packet = DEFAULT");
    }
  }
}
