package io.cartwheel.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.contract.StorageEngineContract;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** RocksDB behind the log and the buffer, as it is used unless somebody wants it otherwise. */
@Tag("slow")
class LoggedRocksDbTest extends StorageEngineContract {
  private static final Map<String, String> WITHOUT_LOG = Map.of("log", "no");

  @Override
  protected String engineName() {
    return "rocksdb";
  }

  /** Small enough that the tests reach the engine behind the buffer. */
  @Override
  protected Map<String, String> settings() {
    return Map.of("log-buffer-size", "256 KiB", "log-size", "1 MiB", "block-cache-size", "4 MiB");
  }

  @Override
  protected void damage(Path directory) throws IOException {
    RocksDbEngineTest.truncate(RocksDbEngineTest.file(directory, ".*\\.sst"), 1);
  }

  /**
   * Killed again and again while rows move from the log to RocksDB: each time exactly the batches
   * up to some moment are there, all that was acknowledged among them.
   */
  @Test
  @Timeout(300)
  void afterEachKillTheStateIsThatOfAMoment_andNotBeforeTheLastAcknowledgement() throws Exception {
    Path directory = temporary.resolve("db");
    for (int round = 1; round <= 4; round++) {
      Map<String, Long> acknowledged = churnAndKill(directory, round * 1_500L);
      try (StorageEngine engine =
          StorageEngines.open("rocksdb", directory, TABLES, ChurnProcess.SETTINGS)) {
        TreeMap<String, String> expected = new TreeMap<>();
        for (String thread : ChurnProcess.THREADS) {
          long last = ChurnProcess.numberOf(engine, thread);
          assertTrue(last >= acknowledged.get(thread), last + " after " + acknowledged);
          for (long number = 1; number <= last; number++) {
            expected.putAll(ChurnProcess.changes(thread, number));
          }
          expected.put(thread, "" + last);
        }
        expected.values().removeIf(String::isEmpty);
        List<String> entries = new ArrayList<>(range(engine, ROWS, null, null));
        entries.addAll(range(engine, META, null, null));
        entries.sort(null);
        List<String> all = new ArrayList<>();
        expected.forEach((key, value) -> all.add(key + "=" + value));
        all.sort(null);
        assertEquals(all, entries);
      }
    }
  }

  private Map<String, Long> churnAndKill(Path directory, long enough) throws IOException {
    Path errors = temporary.resolve("churn.err");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                ChurnProcess.class.getName(),
                directory.toString())
            .redirectError(errors.toFile())
            .start();
    Map<String, Long> acknowledged = new HashMap<>();
    try (BufferedReader out = process.inputReader(UTF_8)) {
      while (ChurnProcess.THREADS.stream()
          .anyMatch(t -> acknowledged.getOrDefault(t, 0L) < enough)) {
        String line = out.readLine();
        assertTrue(line != null, () -> "the process ended; see " + errors);
        acknowledged.put(line.substring(0, 1), Long.parseLong(line.substring(1)));
      }
    } finally {
      process.toHandle().destroyForcibly();
      process.onExit().join();
    }
    return acknowledged;
  }

  @Test
  @Timeout(60)
  void afterAKillTheWritersOfOneKeyHaveTheOrderThatReadersSaw() throws Exception {
    Path live = temporary.resolve("live");
    Path directory = temporary.resolve("db");
    List<String> seen;
    // Nothing gets to RocksDB meanwhile: what is read again is the log.
    try (StorageEngine engine = StorageEngines.open("rocksdb", live, TABLES, Map.of())) {
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int writer = 0; writer < 4; writer++) {
        String value = "of writer " + writer + ", ";
        writers.add(
            CompletableFuture.runAsync(() -> {
              for (int i = 0; i < 5_000; i++) {
                put(engine, ROWS, "key" + i % 50, value + i);
              }
            }));
      }
      writers.forEach(CompletableFuture::join);
      seen = range(engine, ROWS, null, null);
      RocksDbEngineTest.copyTree(live, directory);
    }
    assertEquals(50, seen.size());
    assertEquals(seen, range(open(directory), ROWS, null, null));
  }

  @Test
  void withoutTheLogWhatItHoldsIsThereAllTheSame() throws IOException {
    Path directory = killed();
    try (StorageEngine engine = StorageEngines.open("rocksdb", directory, TABLES, WITHOUT_LOG)) {
      assertEquals("value7", get(engine, ROWS, "key7"));
      put(engine, ROWS, "key7", "later");
      assertFalse(Files.exists(directory.resolve("log")));
    }
    try (StorageEngine engine = open(directory)) {
      assertEquals("later", get(engine, ROWS, "key7"));
      assertEquals("value8", get(engine, ROWS, "key8"));
    }
  }

  @Test
  void whatElseIsBesideTheLogsFiles_staysThereAndHurtsNobody() throws IOException {
    Path directory = killed();
    Files.createDirectory(directory.resolve("log/lost+found"));
    for (Map<String, String> settings : List.of(settings(), WITHOUT_LOG, WITHOUT_LOG, settings())) {
      try (StorageEngine engine = StorageEngines.open("rocksdb", directory, TABLES, settings)) {
        assertEquals("value7", get(engine, ROWS, "key7"));
      }
    }
  }

  @Test
  void aDirectoryOfAnEarlierReleaseIsOpenedAndNotByThatAnyMore() throws IOException {
    Path live = temporary.resolve("live");
    StorageEngine earlier = StorageEngines.open("rocksdb", live, TABLES, WITHOUT_LOG);
    Path directory = temporary.resolve("db");
    try (earlier) {
      put(earlier, ROWS, "k", "in RocksDB's own log");
      RocksDbEngineTest.copyTree(live, directory);
    }
    Path format = directory.resolve("FORMAT");
    Files.writeString(format, Files.readString(format).replaceAll("version=.*", "version=1"));
    assertEquals("in RocksDB's own log", get(open(directory), ROWS, "k"));
    assertTrue(Files.readString(format).contains("version=2"));
  }

  @Test
  void aTornTailIsForgiven_andDamageBeforeItOnlyWhereTheOperatorSaysSo() throws IOException {
    Path directory = killed();
    Path segment = onlyFile(directory.resolve("log"));
    byte[] bytes = Files.readAllBytes(segment);
    bytes[4096 + 100] ^= 1;
    Files.write(segment, bytes);
    assertRefused(directory, "is damaged: a record before byte ");
    assertRefused(directory, "set storage.rocksdb.wal-recovery = point-in-time");
    Map<String, String> forgiving = Map.of("wal-recovery", "point-in-time");
    try (StorageEngine engine = StorageEngines.open("rocksdb", directory, TABLES, forgiving)) {
      assertEquals("value0", get(engine, ROWS, "key0"));
      assertEquals(null, get(engine, ROWS, "key9"));
    }
    assertEquals("value0", get(open(directory), ROWS, "key0"), "and is sound from then on");
  }

  /** RocksDB takes a file in by giving it a second name, and removes the first one later. */
  @Test
  void afterAKillWhileAFileWasTakenIn_theNextOneDoesNotOverwriteIt() throws IOException {
    Path directory = temporary.resolve("db");
    try (StorageEngine engine = open(directory)) {
      put(engine, ROWS, "key1", "value1");
    }
    Files.createLink(
        directory.resolve("loading.sst"), RocksDbEngineTest.file(directory, ".*\\.sst"));
    try (StorageEngine engine = open(directory)) {
      put(engine, ROWS, "key2", "value2");
    }
    assertEquals("[key1=value1, key2=value2]", range(open(directory), ROWS, null, null).toString());
  }

  @Test
  void aMissingLogIsRefused() throws IOException {
    Path directory = killed();
    Files.move(directory.resolve("log"), temporary.resolve("aside"));
    assertRefused(directory, "of its log is missing");
  }

  @Test
  @Timeout(60)
  void whereTheLogCannotBeWrittenNothingIsAcceptedAnyMore() throws IOException {
    Path directory = temporary.resolve("db");
    StorageEngine engine = open(directory);
    Files.move(directory.resolve("log"), temporary.resolve("lost"));
    StorageException failure =
        assertThrows(
            StorageException.class,
            () -> {
              for (int i = 0; i < 10_000; i++) {
                put(engine, ROWS, bytes("key" + i), new byte[10_000]);
              }
            });
    assertTrue(failure.getMessage().contains(directory.toString()), failure.getMessage());
    assertThrows(StorageException.class, () -> get(engine, ROWS, "key0"));
    assertThrows(StorageException.class, engine::sync);
  }

  /** What a killed process leaves that had just put ten rows. */
  private Path killed() throws IOException {
    Path live = temporary.resolve("live");
    Path directory = temporary.resolve("db");
    try (StorageEngine engine = open(live)) {
      for (int i = 0; i < 10; i++) {
        put(engine, ROWS, "key" + i, "value" + i);
        engine.sync();
      }
      RocksDbEngineTest.copyTree(live, directory);
    }
    return directory;
  }

  private static Path onlyFile(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> all = files.toList();
      assertEquals(1, all.size());
      return all.get(0);
    }
  }
}
