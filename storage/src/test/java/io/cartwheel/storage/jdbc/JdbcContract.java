package io.cartwheel.storage.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch.Operation;
import io.cartwheel.storage.contract.StorageEngineContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What holds for each database behind the log, and where a test says so without. */
abstract class JdbcContract extends StorageEngineContract {
  /** How the database is reached. */
  abstract Map<String, String> connection();

  @Override
  protected String engineName() {
    return "jdbc";
  }

  /** Those of the directory that the contract calls {@code db}. */
  @Override
  protected Map<String, String> settings() {
    return settings(temporary.resolve("db"));
  }

  /** Small enough that the tests reach the database behind the log. */
  Map<String, String> settings(Path directory) {
    Map<String, String> settings = new HashMap<>(connection());
    settings.putAll(Map.of("log-buffer-size", "2 MiB", "log-size", "8 MiB", "connections", "4"));
    return settings;
  }

  @Override
  protected StorageEngine openEngine(Path directory, List<Table> tables) {
    return new JdbcProvider().open(directory, tables, settings(directory));
  }

  BackingStore bare(Path directory) {
    return new JdbcProvider().openBehindLog(directory, TABLES, settings(directory));
  }

  /** A copy is a file, whatever it is a copy of. */
  @Override
  protected void damage(Path directory) throws IOException {
    Path file = directory.resolve("data/rows.db");
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
  }

  @Test
  void longKeysAreInTheirOrder_alsoWhereTheyBeginAlike() {
    Random random = new Random(7);
    TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    for (int length : new int[] {0, 899, 900, 901, 931, 932, 933, 3_000, 200_000}) {
      for (int i = 0; i < 12; i++) {
        byte[] key = new byte[length];
        Arrays.fill(key, (byte) (i % 3 == 0 ? 0xff : 'a'));
        if (i > 5 && length > 0) {
          key[length - 1] = (byte) random.nextInt(256);
        }
        model.put(key, bytes(length + "/" + i));
      }
    }
    // What the index has in the place of a long key is a key, too.
    List.copyOf(model.keySet()).forEach(key -> model.put(IndexKey.of(key), key.clone()));

    try (BackingStore engine = bare(temporary.resolve("db"))) {
      load(engine, model);
      assertSame(model, engine, null, null);
      List<byte[]> keys = List.copyOf(model.keySet());
      for (int i = 0; i < 30; i++) {
        byte[] from = keys.get(random.nextInt(keys.size()));
        byte[] to = keys.get(random.nextInt(keys.size()));
        if (Arrays.compareUnsigned(from, to) <= 0) {
          assertSame(model.subMap(from, to), engine, from, to);
        }
        assertArrayEquals(model.get(from), engine.get(ROWS, from));
      }
      try (StorageIterator before = engine.iterate(ROWS, null, null)) {
        List<Operation> changes = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
          changes.add(new Operation(ROWS, keys.get(i), i % 2 == 0 ? null : bytes("later")));
        }
        engine.load(ROWS, changes);
        assertSame(model, before);
      }
    }
  }

  @Test
  void snapshotsShowTheirMoments_whateverChangesAroundThem() {
    Random random = new Random(11);
    TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    Map<StorageIterator, TreeMap<byte[], byte[]>> moments = new HashMap<>();
    try (BackingStore engine = bare(temporary.resolve("db"))) {
      for (int round = 0; round < 12; round++) {
        TreeMap<byte[], byte[]> changes = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 1_500; i++) {
          byte[] value = new byte[random.nextInt(200)];
          random.nextBytes(value);
          changes.put(bytes("%05d".formatted(random.nextInt(6_000))), value);
        }
        List<Operation> operations = new ArrayList<>();
        changes.forEach((key, value) -> {
          boolean deletes = value.length % 4 == 0;
          operations.add(new Operation(ROWS, key, deletes ? null : value));
          if (deletes) {
            model.remove(key);
          } else {
            model.put(key, value);
          }
        });
        engine.load(ROWS, operations);
        moments.put(engine.iterate(ROWS, null, null), new TreeMap<>(model));
        // Each goes on for a while between the changes, and some end.
        for (StorageIterator walk : List.copyOf(moments.keySet())) {
          TreeMap<byte[], byte[]> rest = moments.get(walk);
          for (int i = random.nextInt(700); i > 0 && !rest.isEmpty(); i--) {
            assertSame(rest.pollFirstEntry(), walk);
          }
          if (random.nextInt(5) == 0) {
            assertSame(rest, walk);
            walk.close();
            moments.remove(walk);
          }
        }
      }
      moments.forEach((walk, rest) -> assertSame(rest, walk));
      moments.keySet().forEach(StorageIterator::close);
      assertSame(model, engine, null, null);
    }
  }

  static void load(BackingStore engine, Map<byte[], byte[]> rows) {
    List<Operation> operations = new ArrayList<>();
    rows.forEach((key, value) -> operations.add(new Operation(ROWS, key, value)));
    engine.load(ROWS, operations);
  }

  private static void assertSame(
      Map<byte[], byte[]> expected, BackingStore engine, byte[] from, byte[] to) {
    try (StorageIterator walk = engine.iterate(ROWS, from, to)) {
      assertSame(expected, walk);
    }
  }

  private static void assertSame(Map<byte[], byte[]> expected, StorageIterator walk) {
    expected.entrySet().forEach(row -> assertSame(row, walk));
    assertFalse(walk.next());
  }

  private static void assertSame(Map.Entry<byte[], byte[]> expected, StorageIterator walk) {
    assertTrue(walk.next());
    assertEquals(0, Arrays.compareUnsigned(expected.getKey(), walk.key()));
    assertArrayEquals(expected.getValue(), walk.value());
  }
}
