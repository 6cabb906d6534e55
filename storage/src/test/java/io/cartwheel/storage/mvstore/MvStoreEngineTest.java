package io.cartwheel.storage.mvstore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Compaction;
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

/** MVStore behind its log; and where a test says so, without. */
@Tag("long")
@Tag("storage")
class MvStoreEngineTest extends StorageEngineContract {
  private static final int ROWS_COUNT = 5_000;

  @Override
  protected String engineName() {
    return "mvstore";
  }

  /** Small enough that the tests reach the file behind the log. */
  @Override
  protected Map<String, String> settings() {
    return Map.of("log-buffer-size", "256 KiB", "log-size", "1 MiB", "cache-size", "1 MiB");
  }

  /** Where its last part is damaged, MVStore opens what was there before that part. */
  @Override
  protected void damage(Path directory) throws IOException {
    Path file = rows(directory);
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
  }

  @Test
  void aSnapshotOutlivesManyRewritesOfTheWholeFile() {
    BackingStore engine = bare(temporary.resolve("db"));
    load(engine, 0);
    try (StorageIterator before = engine.iterate(ROWS, null, null)) {
      for (int round = 1; round <= 20; round++) {
        load(engine, round);
      }
      for (int i = 0; i < ROWS_COUNT; i++) {
        assertTrue(before.next());
        assertArrayEquals(key(i), before.key());
        assertArrayEquals(value(i, 0), before.value());
      }
    }
    long large = engine.gauges().get("file-size-bytes");
    for (int round = 21; round <= 25; round++) {
      load(engine, round);
    }
    long small = engine.gauges().get("file-size-bytes");
    assertTrue(small < large / 2, "the room comes back: " + large + ", then " + small);
    assertArrayEquals(value(7, 25), engine.get(ROWS, key(7)));
    engine.close();
  }

  /** The sealed version's chunks are elsewhere by then, so going back to it would lose rows. */
  @Test
  void aCrashAfterChunksHaveMovedKeepsTheLaterVersion() throws IOException {
    Path directory = temporary.resolve("db");
    Path seal = directory.resolve("data/SEALED");
    String before;
    try (BackingStore engine = bare(directory)) {
      load(engine, 0);
      load(engine, 1);
      before = Files.readString(seal).trim();
      long large = Files.size(rows(directory));
      Compaction compaction = engine.compaction();
      while (compaction.step()) {
        assertArrayEquals(value(7, 1), engine.get(ROWS, key(7)));
      }
      assertTrue(Files.size(rows(directory)) < large);
    }
    Files.writeString(seal, before + " moving\n");
    try (BackingStore engine = bare(directory)) {
      for (int i = 0; i < ROWS_COUNT; i++) {
        assertArrayEquals(value(i, 1), engine.get(ROWS, key(i)));
      }
    }
    assertTrue(Files.readString(seal).matches("[0-9]+\n"));
  }

  /** What the power may leave of a load under way: any blocks of what was written since. */
  @Test
  void whatWasNotSealedIsGone_howeverMuchOfItIsThere() throws IOException {
    Path data = Files.createDirectories(temporary.resolve("data"));
    MvStoreSettings settings = MvStoreSettings.of(settings());
    StoreFile file = StoreFile.open(data, data, TABLES, settings);
    file.put(
        ROWS,
        IntStream.range(0, ROWS_COUNT)
            .mapToObj(i -> new Operation(ROWS, key(i), longValue(i, 0)))
            .iterator());
    file.seal();
    byte[] sealed = Files.readAllBytes(data.resolve("rows.mv"));
    Random random = new Random(5);
    file.put(
        ROWS,
        IntStream.range(1, 4 * ROWS_COUNT)
            .mapToObj(i -> {
              int row = random.nextInt(ROWS_COUNT);
              return new Operation(ROWS, key(row), longValue(row, i));
            })
            .iterator());
    byte[] later = Files.readAllBytes(data.resolve("rows.mv"));
    assertTrue(later.length > sealed.length, "some of it was written");
    file.close();

    for (int round = 0; round < 20; round++) {
      byte[] left = later.clone();
      for (int block = 0; block * 4096 < left.length; block++) {
        int from = block * 4096;
        if (random.nextInt(20) < round) {
          byte[] old =
              from < sealed.length ? Arrays.copyOfRange(sealed, from, from + 4096) : new byte[4096];
          System.arraycopy(old, 0, left, from, Math.min(4096, left.length - from));
        }
      }
      Files.write(data.resolve("rows.mv"), left);
      StoreFile again = StoreFile.open(data, data, TABLES, settings);
      for (int i = 0; i < ROWS_COUNT; i++) {
        assertArrayEquals(longValue(i, 0), again.get(ROWS, key(i)), "round " + round);
      }
      again.close();
    }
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
    byte[] sound = Files.readAllBytes(rows(copy));
    int noticed = 0;
    for (int at = 8_192; at < sound.length; at += 97) {
      byte[] flipped = sound.clone();
      flipped[at] ^= 0x10;
      Files.write(rows(copy), flipped);
      try (BackingStore engine = bare(copy)) {
        assertEquals(right, range(engine, ROWS, null, null), "at " + at);
      } catch (StorageException e) {
        noticed++;
      }
    }
    assertTrue(noticed > 10, "noticed: " + noticed);
  }

  @Test
  void anEngineWithoutItsLogForgetsNothingThatWasLoaded() {
    Path directory = temporary.resolve("db");
    BackingStore engine = bare(directory);
    load(engine, 1);
    engine.load(ROWS, List.of(new Operation(ROWS, key(3), null)));
    engine.close();

    BackingStore again = bare(directory);
    assertArrayEquals(value(2, 1), again.get(ROWS, key(2)));
    assertNull(again.get(ROWS, key(3)));
    again.close();
  }

  private static Path rows(Path directory) {
    return directory.resolve("data/rows.mv");
  }

  private BackingStore bare(Path directory) {
    return new MvStoreProvider().openBehindLog(directory, TABLES, settings());
  }

  private static void load(BackingStore engine, int version) {
    engine.load(
        ROWS,
        IntStream.range(0, ROWS_COUNT)
            .mapToObj(i -> new Operation(ROWS, key(i), value(i, version)))
            .toList());
  }

  private static byte[] key(int row) {
    return bytes("%06d".formatted(row));
  }

  private static byte[] value(int row, int version) {
    return random(100, row, version);
  }

  /** Some thousands of them are more than changes are kept on the heap. */
  private static byte[] longValue(int row, int version) {
    return random(2_000, row, version);
  }

  private static byte[] random(int bytes, int row, int version) {
    byte[] value = new byte[bytes];
    new Random(31L * row + version).nextBytes(value);
    return value;
  }
}
