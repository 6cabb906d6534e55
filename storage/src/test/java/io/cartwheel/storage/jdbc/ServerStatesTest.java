package io.cartwheel.storage.jdbc;

import static io.cartwheel.storage.jdbc.JdbcContract.load;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Database servers that are read-only for a while, slow to connect, or full of dead rows. */
@Tag("long")
@Tag("faults")
class ServerStatesTest {
  private static final Table ROWS = new Table("rows");

  @Nested
  class MariaDb extends States {
    @Override
    DatabaseServer start() throws IOException {
      return DatabaseServer.mariaDb();
    }
  }

  @Nested
  class PostgreSql extends States {
    @Override
    DatabaseServer start() throws IOException {
      return DatabaseServer.postgreSql();
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  abstract static class States {
    @TempDir Path directory;
    private DatabaseServer server;
    private int stores;

    abstract DatabaseServer start() throws IOException;

    @BeforeAll
    void startServer() throws IOException {
      server = start();
    }

    @AfterAll
    void stopServer() throws IOException {
      if (server != null) {
        server.close();
      }
    }

    @Test
    void whileTheServerIsReadOnlyLoadsWaitAndReadsGoOn() throws SQLException {
      try (BackingStore store = open(server.settings())) {
        load(store, Map.of(key(1), key(1)));
        setReadOnly(true);
        try {
          // Sessions learn of the setting a moment later.
          while (!tryLoad(store, key(1)).contains("takes no changes")) {
            Thread.onSpinWait();
          }
          assertEquals("001", get(store, "001"));
        } finally {
          setReadOnly(false);
        }
        while (!tryLoad(store, key(2)).isEmpty()) {
          Thread.onSpinWait();
        }
        assertEquals("002", get(store, "002"));
      }
    }

    /** Returns why it was refused; empty if it was not. */
    private String tryLoad(BackingStore store, byte[] key) {
      try {
        load(store, Map.of(key, key));
        return "";
      } catch (UnavailableException e) {
        return e.getMessage();
      }
    }

    /** For MariaDB by sessions, since {@code read_only} does not bind an administrator. */
    private void setReadOnly(boolean isReadOnly) throws SQLException {
      String url = server.settings().get("url");
      if (Dialect.of(url) == Dialect.POSTGRESQL) {
        execute("ALTER SYSTEM SET default_transaction_read_only = " + isReadOnly);
        execute("SELECT pg_reload_conf()");
      } else {
        execute("SET GLOBAL tx_read_only = " + isReadOnly);
        endOtherSessions();
      }
    }

    /** A session of MariaDB keeps the settings that it began with. */
    private void endOtherSessions() throws SQLException {
      try (Connection connection = connect();
          var query = connection.createStatement();
          var others =
              query.executeQuery(
                  "SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID()"
                      + " AND user = 'cartwheel' AND command = 'Sleep'")) {
        while (others.next()) {
          try {
            execute("KILL " + others.getLong(1));
          } catch (SQLException ended) {
            // It has ended by itself.
          }
        }
      }
    }

    @Test
    void aServerThatIsSlowToConnectIsUsed() throws IOException {
      Map<String, String> settings = new HashMap<>(server.settings());
      String url = settings.get("url");
      int port = Integer.parseInt(url.replaceAll(".*:([0-9]+)/.*", "$1"));
      try (SlowProxy proxy = new SlowProxy(port, 3_300)) {
        settings.put("url", url.replace(":" + port + "/", ":" + proxy.port() + "/"));
        try (BackingStore store = open(settings)) {
          load(store, Map.of(key(1), key(1)));
          assertEquals("001", get(store, "001"));
        }
      }
    }

    @Test
    void aCompactionShrinksATableOfMostlyDeadRows() {
      try (BackingStore store = open(server.settings())) {
        Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 600; i++) {
          byte[] value = new byte[50_000];
          new Random(i).nextBytes(value);
          rows.put(key(i), value);
        }
        load(store, rows);
        DiskUsage full = store.diskUsage();
        assertTrue(full.reclaimableBytes() < 1 << 20, full.toString());
        rows.replaceAll((key, value) -> key);
        load(store, rows);
        DiskUsage emptied = store.diskUsage();
        assertTrue(emptied.reclaimableBytes() > full.sizeBytes() * 0.8, emptied + " of " + full);

        Compaction compaction = store.compaction();
        while (compaction.step()) {
          assertEquals("001", get(store, "001"));
        }

        assertTrue(store.diskUsage().sizeBytes() < full.sizeBytes() / 5, "" + store.diskUsage());
        rows.forEach((key, value) -> assertArrayEquals(value, store.get(ROWS, key)));
      }
    }

    private void execute(String statement) throws SQLException {
      try (Connection connection = connect();
          var open = connection.createStatement()) {
        open.execute(statement);
      }
    }

    private Connection connect() throws SQLException {
      Map<String, String> settings = server.settings();
      return DriverManager.getConnection(
          Dialect.driverUrl(settings.get("url")), settings.get("user"), settings.get("password"));
    }

    private BackingStore open(Map<String, String> connection) {
      Map<String, String> settings = new HashMap<>(connection);
      settings.put("table-prefix", "t" + stores++);
      // The short timeout is for the tests of outages; a busy machine exceeds it.
      settings.put("url", settings.get("url").replaceAll("socketTimeout=[0-9]+", ""));
      return new JdbcProvider().openBehindLog(directory, List.of(ROWS), settings);
    }
  }

  private static String get(BackingStore store, String key) {
    return new String(store.get(ROWS, key.getBytes(US_ASCII)), US_ASCII);
  }

  private static byte[] key(int key) {
    return "%03d".formatted(key).getBytes(US_ASCII);
  }
}
