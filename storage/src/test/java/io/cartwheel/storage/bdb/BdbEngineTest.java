package io.cartwheel.storage.bdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch.Operation;
import io.cartwheel.storage.contract.StorageEngineContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Berkeley DB behind its log; and where a test says so, without. */
@Tag("long")
@Tag("storage")
class BdbEngineTest extends StorageEngineContract {
  private static final int ROWS_COUNT = 5_000;

  @Override
  protected String engineName() {
    return "bdb";
  }

  /** Small enough that the tests reach the files behind the log. */
  @Override
  protected Map<String, String> settings() {
    return Map.of("log-buffer-size", "256 KiB", "log-size", "1 MiB", "cache-size", "4 MiB");
  }

  /** What Berkeley DB takes for a log that ends there. */
  @Override
  protected void damage(Path directory) throws IOException {
    Path file = directory.resolve("data/00000000.jdb");
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
  }

  @Test
  void aSnapshotShowsItsMomentWhileEverythingIsReplacedAroundIt() {
    BackingStore engine = bare(temporary.resolve("db"));
    load(engine, 0, 1);
    try (StorageIterator before = engine.iterate(ROWS, null, null)) {
      for (int i = 0; i < ROWS_COUNT; i++) {
        assertTrue(before.next());
        assertArrayEquals(key(i), before.key());
        assertArrayEquals(value(i, 0), before.value());
        if (i % 1_000 == 500) {
          load(engine, i, 1);
          // Others come between the rows, and every seventh goes.
          engine.load(
              ROWS,
              IntStream.range(0, ROWS_COUNT)
                  .mapToObj(row -> new Operation(ROWS, bytes("%06d+".formatted(row)), new byte[9]))
                  .toList());
          engine.load(
              ROWS,
              IntStream.range(0, ROWS_COUNT / 7)
                  .mapToObj(row -> new Operation(ROWS, key(7 * row), null))
                  .toList());
        }
      }
      assertFalse(before.next());
    }
    engine.close();
  }

  @Test
  void aLostSealIsNoProofOfAnEmptyStore() throws IOException {
    Path directory = temporary.resolve("db");
    try (StorageEngine engine = open(directory)) {
      put(engine, ROWS, "k", "v");
    }

    Files.delete(directory.resolve("data/SEALED"));

    assertEquals("v", get(open(directory), ROWS, "k"));
  }

  @Test
  void aFlippedBitIsAnErrorAndNeverAWrongRow() throws IOException {
    Path copy = closedCopy();
    List<String> right;
    try (StorageEngine engine = open(copy)) {
      right = range(engine, ROWS, null, null);
    }
    Path file = copy.resolve("data/00000000.jdb");
    byte[] sound = Files.readAllBytes(file);
    int noticed = 0;
    Random random = new Random(3);
    for (int round = 0; round < 40; round++) {
      byte[] flipped = sound.clone();
      flipped[random.nextInt(sound.length)] ^= 0x10;
      Files.write(file, flipped);
      try (BackingStore engine = bare(copy)) {
        assertEquals(right, range(engine, ROWS, null, null));
      } catch (StorageException e) {
        noticed++;
      }
      try (var files = Files.list(copy.resolve("data"))) {
        // A sound one that was opened has written more.
        for (Path other : files.filter(path -> !path.equals(file)).toList()) {
          if (other.toString().endsWith(".jdb")) {
            Files.delete(other);
          }
        }
      }
    }
    assertTrue(noticed > 5, "noticed: " + noticed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHoleBeforeACommitIsDamageOnlyIfThatWasSealed(boolean isSealed) throws IOException {
    Path directory = temporary.resolve("db");
    Path file = directory.resolve("data/00000000.jdb");
    Path seal = directory.resolve("data/SEALED");
    byte[] earlierSeal;
    byte[] bytes;
    try (BackingStore engine = bare(directory)) {
      engine.load(ROWS, List.of(new Operation(ROWS, bytes("k"), bytes("v"))));
      earlierSeal = Files.readAllBytes(seal);
      engine.load(ROWS, List.of(new Operation(ROWS, bytes("k"), bytes("w".repeat(40_000)))));
      bytes = Files.readAllBytes(file);
    }
    Arrays.fill(bytes, 5 * 4096, 6 * 4096, (byte) 0);
    Files.write(file, bytes);

    if (isSealed) {
      assertRefused(directory, "damaged");

    } else {
      Files.write(seal, earlierSeal);
      assertEquals("v", get(open(directory), ROWS, "k"));
    }
  }

  private BackingStore bare(Path directory) {
    return new BdbProvider().openBehindLog(directory, TABLES, settings());
  }

  private static void load(BackingStore engine, int version, int step) {
    engine.load(
        ROWS,
        IntStream.range(0, ROWS_COUNT / step)
            .mapToObj(i -> new Operation(ROWS, key(i * step), value(i * step, version)))
            .toList());
  }

  private static byte[] key(int row) {
    return bytes("%06d".formatted(row));
  }

  private static byte[] value(int row, int version) {
    byte[] value = new byte[100];
    new Random(31L * row + version).nextBytes(value);
    return value;
  }
}
