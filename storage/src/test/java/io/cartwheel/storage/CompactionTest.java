package io.cartwheel.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every durable engine notices dead rows and gives their space back, its log's included. */
@Tag("slow")
class CompactionTest {
  private static final Table ROWS = new Table("rows");
  private static final int TOMBSTONE_BYTES = 30;

  @TempDir Path directory;

  private final TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
  private final SplittableRandom random = new SplittableRandom(1);

  static Stream<Arguments> engines() {
    return Stream.of(
        Arguments.of("rocksdb", Map.of()),
        Arguments.of("rocksdb", Map.of("log", "no")),
        Arguments.of("bdb", Map.of()),
        Arguments.of("mvstore", Map.of()),
        Arguments.of("jdbc", Map.of()),
        Arguments.of("memory-log", Map.of()),
        Arguments.of("several", Map.of()));
  }

  @ParameterizedTest
  @MethodSource("engines")
  void largeValuesReplacedByTombstones(String name, Map<String, String> settings) {
    reclaims(name, settings, 200, i -> value(20_000), i -> i % 10 == 0, false);
  }

  @Tag("long")
  @Tag("faults")
  @ParameterizedTest
  @MethodSource("engines")
  void sixInTenSmallRowsDeleted(String name, Map<String, String> settings) {
    reclaims(name, settings, 60_000, i -> value(150), i -> i % 10 < 4, true);
  }

  @Tag("long")
  @Tag("faults")
  @ParameterizedTest
  @MethodSource("engines")
  void aFewHugeValuesAmongManyLiveRows(String name, Map<String, String> settings) {
    reclaims(
        name,
        settings,
        20_000,
        i -> value(i % 4_000 == 0 ? 20_000_000 : 100),
        i -> i % 4_000 != 0,
        false);
  }

  /** The rows of a collection share a long prefix, and compress unlike their neighbours. */
  @Test
  void rocksDbFindsNoGarbageInLiveRowsOfMixedKinds() {
    try (StorageEngine engine = StorageEngines.open("rocksdb", directory, List.of(ROWS), Map.of());
        WriteBatch batch = engine.newBatch()) {
      for (int i = 0; i < 8_000; i++) {
        batch.put(ROWS, key(i), value(i % 1_000 == 0 ? 300_000 : 200));
        byte[] element = ("8" + "collection".repeat(4) + i).getBytes(US_ASCII);
        batch.put(ROWS, element, Arrays.copyOf(value(100), 400));
      }
      engine.write(batch, Durability.BUFFERED);
      engine.flush();
      DiskUsage usage = engine.diskUsage();
      assertTrue(usage.reclaimableBytes() < usage.sizeBytes() * 0.15, usage.toString());
    }
  }

  @Tag("long")
  @Tag("faults")
  @ParameterizedTest
  @MethodSource("engines")
  void aSnapshotOutlivesACompaction(String name, Map<String, String> settings) {
    try (StorageEngine engine = StorageEngines.open(name, directory, List.of(ROWS), settings)) {
      for (int i = 0; i < 2_000; i++) {
        write(engine, key(i % 1_000), value(2_000));
        if (i % 1_000 == 999) {
          engine.flush();
        }
      }
      Map<byte[], byte[]> before = new TreeMap<>(model);
      try (StorageIterator snapshot = engine.iterate(ROWS, null, null)) {
        before.keySet().forEach(key -> write(engine, key, null));
        engine.flush();
        Compaction compaction = engine.compaction();
        while (compaction.step()) {
          assertNull(engine.get(ROWS, key(0)));
        }
        assertRows(before, snapshot);
      }
    }
  }

  private static void assertRows(Map<byte[], byte[]> expected, StorageIterator stored) {
    expected.forEach((key, value) -> {
      assertTrue(stored.next());
      assertArrayEquals(key, stored.key());
      assertArrayEquals(value, stored.value());
    });
    assertFalse(stored.next());
  }

  private void reclaims(
      String name,
      Map<String, String> settings,
      int rows,
      IntFunction<byte[]> values,
      IntPredicate stays,
      boolean deletes) {
    try (StorageEngine engine = StorageEngines.open(name, directory, List.of(ROWS), settings)) {
      long empty = sizeOf(directory.toFile());
      for (int i = 0; i < rows; i++) {
        write(engine, key(i), values.apply(i));
      }
      engine.flush();
      long full = sizeOf(directory.toFile()) - empty;
      long fullBytes = modelBytes();
      for (int i = 0; i < rows; i++) {
        if (!stays.test(i)) {
          write(engine, key(i), deletes ? null : value(TOMBSTONE_BYTES));
        }
      }
      engine.flush();
      long allowed = (long) (full - 0.8 * full * (fullBytes - modelBytes()) / fullBytes);
      DiskUsage usage = engine.diskUsage();
      if (sizeOf(directory.toFile()) - empty > allowed) {
        assertTrue(usage.reclaimableBytes() > usage.sizeBytes() * 0.15, usage.toString());
      }

      Compaction compaction = engine.compaction();
      while (compaction.step()) {
        assertArrayEquals(model.firstEntry().getValue(), engine.get(ROWS, model.firstKey()));
      }

      long left = sizeOf(directory.toFile()) - empty;
      assertTrue(left <= allowed, left + " of " + full + " bytes are left, allowed: " + allowed);
    }
    try (StorageEngine engine = StorageEngines.open(name, directory, List.of(ROWS), settings);
        StorageIterator stored = engine.iterate(ROWS, null, null)) {
      assertRows(model, stored);
    }
  }

  private void write(StorageEngine engine, byte[] key, byte @Nullable [] value) {
    try (WriteBatch batch = engine.newBatch()) {
      if (value == null) {
        batch.delete(ROWS, key);
        model.remove(key);
      } else {
        batch.put(ROWS, key, value);
        model.put(key, value);
      }
      engine.write(batch, Durability.BUFFERED);
    }
  }

  private long modelBytes() {
    return model.entrySet().stream()
        .mapToLong(row -> row.getKey().length + row.getValue().length)
        .sum();
  }

  /** Scattered, like a node's keys. */
  private static byte[] key(int number) {
    return Long.toHexString(new SplittableRandom(number).nextLong()).getBytes(US_ASCII);
  }

  private byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return value;
  }

  private static long sizeOf(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(CompactionTest::sizeOf).sum();
  }
}
