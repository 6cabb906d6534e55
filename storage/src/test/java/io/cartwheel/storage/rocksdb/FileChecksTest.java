package io.cartwheel.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

class FileChecksTest {
  private static final Table ROWS = new Table("rows");
  private static final Path THREAD_IO = Path.of("/proc/thread-self/io");

  @TempDir Path directory;

  @Test
  void flippedBit_isFound_alsoWhileItsBlockIsCached() throws IOException {
    try (StorageEngine engine =
        StorageEngines.open("rocksdb", directory, List.of(ROWS), Map.of())) {
      byte[] key = {5};
      try (WriteBatch batch = engine.newBatch()) {
        batch.put(ROWS, key, new byte[] {1, 2, 3});
        engine.write(batch, Durability.SYNCED);
      }
      engine.flush();
      assertEquals(List.of(), engine.fileChecks(ROWS, null, key));
      assertEquals(List.of(), engine.fileChecks(ROWS, new byte[] {6}, null));
      List<Runnable> checks = engine.fileChecks(ROWS, key, null);
      assertEquals(1, checks.size());
      checks.get(0).run();
      assertNotNull(engine.get(ROWS, key));

      byte[] bytes = Files.readAllBytes(tableFile());
      bytes[4] ^= 1;
      Files.write(tableFile(), bytes);

      StorageException damage = assertThrows(StorageException.class, checks.get(0)::run);
      assertTrue(damage.getMessage().contains("checksum"), damage.getMessage());
    }
  }

  /** The end of a file has its filter, its index, its properties and its footer. */
  @Test
  void checks_findAllThatASalvageWould_andLeadToOne() throws Exception {
    RocksDbProvider provider = new RocksDbProvider();
    try (BackingStore store = provider.openBehindLog(directory, List.of(ROWS), Map.of())) {
      store.load(
          ROWS,
          IntStream.range(1_000, 2_000)
              .mapToObj(i -> new WriteBatch.Operation(ROWS, ("" + i).getBytes(UTF_8), new byte[50]))
              .toList());
      Runnable check = store.fileChecks(ROWS, null, null).get(0);
      Path path = tableFile();
      byte[] sound = Files.readAllBytes(path);
      TableFile file = new TableFile(path, ROWS, 1, 0, sound.length, KeyRange.ALL);

      for (int back = 1; back < 3_000; back += back < 60 ? 1 : 37) {
        byte[] bytes = sound.clone();
        bytes[bytes.length - back] ^= 1;
        Files.write(path, bytes, StandardOpenOption.WRITE);

        if (file.check() != TableFile.Health.SOUND) {
          String place = back + " bytes before the end";
          StorageException found = assertThrows(StorageException.class, check::run, place);
          assertTrue(provider.isDamage(found), place + ": " + found);
        }
      }
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void check_readsTheDisk_alsoIfThePageCacheHasTheFile() throws IOException {
    assumeTrue(
        Files.exists(THREAD_IO) && Files.getFileStore(directory).type().matches("ext4|xfs|btrfs"),
        "no disk whose reads are counted");
    byte[] value = new byte[1 << 20];
    new SplittableRandom(1).nextBytes(value);
    try (BackingStore store =
        new RocksDbProvider().openBehindLog(directory, List.of(ROWS), Map.of())) {
      store.load(ROWS, List.of(new WriteBatch.Operation(ROWS, new byte[] {1}, value)));
      assertTrue(Files.readAllBytes(tableFile()).length > value.length);
      long before = bytesReadFromDisk();

      store.fileChecks(ROWS, null, null).forEach(Runnable::run);

      assertTrue(bytesReadFromDisk() - before >= value.length);
    }
  }

  private static long bytesReadFromDisk() throws IOException {
    return Long.parseLong(
        Files.readString(THREAD_IO).replaceFirst("(?s).*read_bytes: (\\d+).*", "$1"));
  }

  @ParameterizedTest
  @CsvSource({
    "While pread offset 0 len 9, 7.sst, Input/output error, true",
    "While pread offset 0 len 9, 7.sst, Eingabe-/Ausgabefehler, true",
    "While pread offset 0 len 9, 7.sst, No data available, true",
    "While pread offset 0 len 9, 7.sst, Cannot allocate memory, false",
    "While open a file for random read, 8.sst, Datei oder Verzeichnis nicht gefunden, true",
    "While open a file for random read, 7.sst, Too many open files, false",
    "While open a file for appending, 8.sst, No space left on device, false"
  })
  void damage_isToldByTheFailedCall(String call, String file, String error, boolean isDamage)
      throws IOException {
    Files.createFile(directory.resolve("7.sst"));
    String text = call + ": " + directory.resolve(file) + ": " + error;

    assertEquals(
        isDamage,
        TableFile.isDamage(new RocksDBException(new Status(Status.Code.IOError, null, text))));
  }

  private Path tableFile() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(one -> one.toString().endsWith(".sst")).findAny().orElseThrow();
    }
  }
}
