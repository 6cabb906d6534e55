package io.cartwheel.storage.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.RolledBackException;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for a database on a server, which can be away. */
@Tag("long")
@Tag("storage")
abstract class ServerContract extends JdbcContract {
  static DatabaseServer server;

  private static int prefixes;

  /** A store's own tables, by its directory. */
  private final Map<Path, String> prefixOf = new HashMap<>();

  @AfterAll
  static void stop() throws IOException {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  /** Also for the tests after one that has failed. */
  @AfterEach
  void thaw() throws IOException {
    server.thaw();
  }

  @Override
  protected boolean writesFiles() {
    return false;
  }

  @Override
  Map<String, String> connection() {
    return server.settings();
  }

  @Override
  Map<String, String> settings(Path directory) {
    Map<String, String> settings = super.settings(directory);
    settings.put("table-prefix", prefixOf.computeIfAbsent(directory, path -> "t" + prefixes++));
    return settings;
  }

  @Test
  @Timeout(120)
  void whileTheServerIsAwayTheLogTakesWritesUntilItIsFull_andThenTheServerGetsAllInOrder()
      throws Exception {
    Path directory = temporary.resolve("db");
    StorageEngine engine = open(directory);
    int round = 1;
    for (boolean isKilled : new boolean[] {false, true}) {
      int before = fill(engine, round++, 20);
      if (isKilled) {
        server.kill();
      } else {
        server.freeze();
      }
      int taken = 0;
      while (tryPut(engine, taken % 50, round)) {
        taken++;
      }
      awaitGauge(engine, 1);
      // Until then the server might have been only slow.
      while (tryPut(engine, taken % 50, round)) {
        taken++;
      }
      assertTrue(taken > 40, "taken: " + taken);
      assertFalse(tryPut(engine, 0, round), "and it stays so");
      assertEquals("" + round, text(engine.getIfWarm(ROWS, key(0))).trim());
      if (isKilled) {
        server.start();
      } else {
        server.thaw();
      }
      awaitGauge(engine, 0);
      round++;
      fill(engine, round, before);
    }
    engine.close();
    StorageEngine again = open(directory);
    int last = round;
    assertEquals(50, range(again, ROWS, null, null).size());
    range(again, ROWS, null, null)
        .forEach(row -> {
          int written = Integer.parseInt(row.substring(row.indexOf('=') + 1).trim());
          int key = Integer.parseInt(row.substring(0, row.indexOf('=')));
          assertEquals(key < 20 ? last : last - 1, written, row);
        });
  }

  @Test
  @Timeout(60)
  void closingWhileTheServerIsAwayTakesSeconds_andLosesNothing() throws Exception {
    Path directory = temporary.resolve("db");
    StorageEngine engine = open(directory);
    fill(engine, 1, 50);
    server.freeze();
    long begun = System.nanoTime();
    try {
      engine.close();
    } finally {
      server.thaw();
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun);
    assertTrue(seconds < 15, "seconds: " + seconds);
    assertEquals(50, range(open(directory), ROWS, null, null).size());
  }

  @Test
  void aWrongPasswordIsRefusedAndNotRepeated() {
    Map<String, String> settings = settings(temporary.resolve("db"));
    settings.put("password", "swordfish");
    StorageException refusal =
        assertThrows(
            StorageException.class,
            () -> new JdbcProvider().open(temporary.resolve("db"), TABLES, settings));
    for (Throwable e = refusal; e != null; e = e.getCause()) {
      assertFalse(e.toString().contains("swordfish"), e.toString());
    }
    assertTrue(refusal.getMessage().contains("its database says: "), refusal.getMessage());
    assertFalse(refusal.getMessage().contains("\n"), refusal.getMessage());
  }

  @Test
  void aServerThatIsNotThereIsRefusedInOneLine() {
    Map<String, String> settings = settings(temporary.resolve("db"));
    settings.computeIfPresent("url", (name, url) -> url.replaceAll(":[0-9]+/", ":1/"));
    StorageException refusal =
        assertThrows(
            StorageException.class,
            () -> new JdbcProvider().open(temporary.resolve("db"), TABLES, settings));
    assertTrue(refusal.getMessage().contains("cannot be reached"), refusal.getMessage());
    assertFalse(refusal.getMessage().contains("\n"), refusal.getMessage());
  }

  @Test
  void theTablesOfAnotherNodeAreRefused() {
    open(temporary.resolve("db"));
    prefixOf.put(temporary.resolve("other"), prefixOf.get(temporary.resolve("db")));
    assertRefused(temporary.resolve("other"), "set a storage.jdbc.table-prefix of its own");
  }

  @Test
  void aCopyOfTheDirectoryTakesTheTables_andWhoHadThemStops() throws IOException {
    Path directory = temporary.resolve("db");
    try (StorageEngine engine = open(directory)) {
      fill(engine, 1, 5);
    }
    Path copy = temporary.resolve("copy");
    copyTree(directory, copy);
    prefixOf.put(copy, prefixOf.get(directory));
    BackingStore first = bare(directory);
    BackingStore second = bare(copy);
    assertEquals(5, range(second, ROWS, null, null).size());
    StorageException failure =
        assertThrows(StorageException.class, () -> load(first, Map.of(key(1), key(1))));
    assertTrue(failure.getMessage().contains("another process"), failure.getMessage());
    load(second, Map.of(key(7), key(7)));
    first.close();
    second.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(120)
  void tablesThatGoBackAreNoticed_andReportedUntilThatIsAcknowledged(boolean isIdle)
      throws SQLException {
    Path directory = temporary.resolve("db");
    String prefix = settings(directory).get("table-prefix");
    List<String> tables = List.of(prefix + "_t_rows", prefix + "_register");
    long begunMillis = System.currentTimeMillis();
    StorageEngine engine = open(directory);
    put(engine, ROWS, "k", "old");
    engine.flush();
    for (String table : tables) {
      execute("CREATE TABLE standby_" + table + " AS SELECT * FROM " + table);
    }
    put(engine, ROWS, "k", "lost");
    engine.flush();
    put(engine, ROWS, "later", "only in the log");
    for (String table : tables) {
      execute("DELETE FROM " + table);
      execute("INSERT INTO " + table + " SELECT * FROM standby_" + table);
    }

    if (isIdle) {
      assertThrows(
          RolledBackException.class,
          () -> {
            while (engine.compactionRoomBytes() > 0) {
              Thread.sleep(20);
            }
          });
      assertThrows(RolledBackException.class, () -> get(engine, ROWS, "k"));
    }
    assertInstanceOf(
        RolledBackException.class, assertThrows(StorageException.class, engine::flush).getCause());
    engine.close();

    open(directory).close();
    try (StorageEngine again = open(directory)) {
      assertEquals(List.of("k=old"), range(again, ROWS, null, null));
      assertTrue(again.rollback().stateMillis() >= begunMillis);
      again.rollback().acknowledge().run();
    }
    assertNull(open(directory).rollback());
  }

  @Test
  void tablesThatAreGoneAreNotMadeAnew() throws SQLException {
    Path directory = temporary.resolve("db");
    open(directory).close();
    Map<String, String> settings = settings(directory);
    for (String table : List.of("_t_rows", "_register")) {
      execute("DROP TABLE " + settings.get("table-prefix") + table);
      assertRefused(directory, "does not find its rows");
    }
  }

  /** As a copy of a node's directory, or where a node begins with a file. */
  @Test
  void theRowsOfAFileMoveToTheServer_alsoWhereThatIsCutOff() throws IOException {
    Path directory = temporary.resolve("db");
    try (StorageEngine engine = new JdbcProvider().open(directory, TABLES, Map.of())) {
      fill(engine, 1, 50);
    }
    Path copy = temporary.resolve("again");
    copyTree(directory, copy);
    try (StorageEngine engine = open(directory)) {
      assertEquals(50, range(engine, ROWS, null, null).size());
      assertFalse(Files.exists(directory.resolve("data/rows.db")));
    }
    // The same once more with what a process leaves that ended before the last step.
    copyTree(copy.resolve("data"), directory.resolve("data"));
    Path claim = directory.resolve("data/SERVER");
    Files.writeString(claim, Files.readString(claim).replace("made", "making"));
    try (StorageEngine engine = open(directory)) {
      assertEquals(50, range(engine, ROWS, null, null).size());
    }
    StorageException refusal =
        assertThrows(
            StorageException.class, () -> new JdbcProvider().open(directory, TABLES, Map.of()));
    assertTrue(refusal.getMessage().contains("on a database server"), refusal.getMessage());
  }

  static void execute(String statement) throws SQLException {
    Map<String, String> settings = server.settings();
    try (Connection connection =
            DriverManager.getConnection(
                Dialect.driverUrl(settings.get("url")),
                settings.get("user"),
                settings.get("password"));
        var open = connection.createStatement()) {
      open.execute(statement);
    }
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      List<Path> all = new ArrayList<>(files.toList());
      all.sort(Comparator.naturalOrder());
      for (Path file : all) {
        Path target = to.resolve(from.relativize(file));
        if (!Files.isDirectory(target)) {
          Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  private static int fill(StorageEngine engine, int round, int rows) {
    for (int i = 0; i < rows; i++) {
      while (!tryPut(engine, i, round)) {
        Thread.onSpinWait();
      }
    }
    return rows;
  }

  private static boolean tryPut(StorageEngine engine, int key, int round) {
    try (WriteBatch batch = engine.newBatch()) {
      batch.put(ROWS, key(key), bytes(round + " ".repeat(20_000)));
      return engine.tryWrite(batch, Durability.BUFFERED);
    }
  }

  private static byte[] key(int key) {
    return bytes("%03d".formatted(key));
  }

  private static void awaitGauge(StorageEngine engine, long value) {
    while (engine.gauges().get("unavailable") != value) {
      Thread.onSpinWait();
    }
  }
}
