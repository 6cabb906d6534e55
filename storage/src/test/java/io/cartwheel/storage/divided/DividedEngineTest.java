package io.cartwheel.storage.divided;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.contract.StorageEngineContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three engines as one. */
@Tag("long")
@Tag("storage")
class DividedEngineTest extends StorageEngineContract {
  private static final int ROWS_COUNT = 300;

  @Override
  protected String engineName() {
    return "several";
  }

  /** Small enough that the tests reach the engines behind the log. */
  @Override
  protected Map<String, String> settings() {
    return Map.of("log-buffer-size", "64 KiB", "log-size", "1 MiB");
  }

  @Override
  protected void damage(Path directory) throws IOException {
    Path file = directory.resolve("data/bdb/data/00000000.jdb");
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
  }

  @Test
  void eachEngineHasItsKeys_andARangeHasThemAllInOrder() {
    Path directory = temporary.resolve("db");
    StorageEngine engine = open(directory);
    List<String> all = fill(engine);
    assertEquals(all, range(engine, ROWS, null, null));
    assertEquals(all.subList(50, 60), range(engine, ROWS, "row 050", "row 060"));
    engine.close();
    assertEquals(all, range(open(directory), ROWS, null, null), "and after a close");
    closeAllOpened();

    List<String> found = new ArrayList<>();
    for (String name : SeveralProvider.ENGINES) {
      Path own = directory.resolve("data").resolve(name);
      boolean isFirst = name.equals("rocksdb");
      try (BackingStore store =
          StorageEngines.provider(null, name)
              .openBehindLog(own, isFirst ? TABLES : List.of(ROWS), Map.of())) {
        List<String> its = range(store, ROWS, null, null);
        assertTrue(its.size() > ROWS_COUNT / 5, name + " has " + its.size());
        found.addAll(its);
      }
    }
    assertEquals(all, found.stream().sorted().toList());
  }

  @Test
  void anotherDivisionIsRefused_andSoIsOneEngineAlone() {
    Path directory = temporary.resolve("db");
    fill(open(directory));
    closeAllOpened();
    Division other = SeveralProvider.division(settings(), List.of("rocksdb", "mvstore"));
    refused(
        () -> DividedEngine.open(directory, TABLES, other),
        "was made with the engines by hash: [rocksdb, bdb, mvstore]");
    refused(
        () -> StorageEngines.open("rocksdb", directory, TABLES, Map.of()),
        "was written by several storage engines");
    Path plain = temporary.resolve("plain");
    StorageEngines.open("rocksdb", plain, TABLES, Map.of()).close();
    refused(() -> open(plain), "set storage.engine = rocksdb");
  }

  @Test
  void anEngineWhoseFilesAreGoneIsNotMadeAnew() throws IOException {
    Path directory = temporary.resolve("db");
    fill(open(directory));
    closeAllOpened();
    Files.move(directory.resolve("data/bdb"), temporary.resolve("elsewhere"));
    refused(() -> open(directory), "bdb is missing");
    Files.move(temporary.resolve("elsewhere"), directory.resolve("data/bdb"));
    assertEquals(ROWS_COUNT, range(open(directory), ROWS, null, null).size());
  }

  @Test
  void aMakingThatWasCutShortIsTakenUpAgain() throws IOException {
    Path directory = temporary.resolve("db");
    open(directory);
    closeAllOpened();
    Path rule = directory.resolve("data/RULE");
    Files.writeString(rule, Files.readString(rule).lines().findFirst().orElseThrow() + "\n");
    try (Stream<Path> files = Files.walk(directory.resolve("data/mvstore"))) {
      for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(file);
      }
    }
    assertEquals(ROWS_COUNT, fill(open(directory)).size());
  }

  @Test
  void anEngineThatForgetsIsRefused() {
    Division forgetful = SeveralProvider.division(Map.of(), List.of("rocksdb", "memory"));
    refused(
        () -> DividedEngine.open(temporary.resolve("db"), TABLES, forgetful),
        "'memory' forgets what it has");
  }

  private static List<String> fill(StorageEngine engine) {
    List<String> all = new ArrayList<>();
    try (WriteBatch batch = engine.newBatch()) {
      for (int i = 0; i < ROWS_COUNT; i++) {
        batch.put(ROWS, bytes("row %03d".formatted(i)), bytes("" + i));
        all.add("row %03d=%d".formatted(i, i));
      }
      engine.write(batch, Durability.BUFFERED);
    }
    return all;
  }

  private static void refused(Runnable opening, String why) {
    StorageException refusal = assertThrows(StorageException.class, opening::run);
    assertTrue(refusal.getMessage().contains(why), refusal.getMessage());
  }
}
