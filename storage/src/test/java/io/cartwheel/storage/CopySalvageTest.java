package io.cartwheel.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.WriteBatch.Operation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
@Tag("storage")
class CopySalvageTest {
  private static final Table ROWS = new Table("rows");
  private static final List<Table> TABLES = List.of(ROWS);

  /** Berkeley DB opens only if its last file is sound, so it gets rows for two files. */
  @ParameterizedTest
  @CsvSource({"mvstore, 400", "jdbc, 400", "bdb, 14000"})
  void zeroedStretch_costsOnlyTheRowsNearIt(String engine, int valueBytes, @TempDir Path directory)
      throws IOException {
    StorageEngineProvider provider = StorageEngines.provider(null, engine);
    List<Operation> rows = rows(valueBytes);
    try (BackingStore store = provider.openBehindLog(directory, TABLES, Map.of())) {
      store.load(ROWS, rows);
    }
    zeroMiddleOfLargestFile(directory.resolve("data"));

    Damage damage;
    try (Salvage salvage = provider.salvage(directory, TABLES, Map.of(), Salvage.Mode.DISTRUST)) {
      damage = salvage.damage();
      salvage.commit();
    }

    int lost = 0;
    try (BackingStore store = provider.openBehindLog(directory, TABLES, Map.of())) {
      for (Operation row : rows) {
        boolean isLost = damage.lostIn(ROWS).stream().anyMatch(gap -> gap.contains(row.key()));
        assertArrayEquals(isLost ? null : row.value(), store.get(ROWS, row.key()));
        lost += isLost ? 1 : 0;
      }
    }
    assertTrue(lost > 0 && lost < 200, lost + " rows are lost");
  }

  private static List<Operation> rows(int valueBytes) {
    SplittableRandom random = new SplittableRandom(1);
    List<Operation> rows = new ArrayList<>();
    for (long i = 0; i < 5_000; i++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      rows.add(new Operation(ROWS, ByteBuffer.allocate(8).putLong(i << 50).array(), value));
    }
    return rows;
  }

  private static void zeroMiddleOfLargestFile(Path data) throws IOException {
    try (Stream<Path> files = Files.list(data);
        RandomAccessFile file =
            new RandomAccessFile(
                files
                    .map(Path::toFile)
                    .max(Comparator.comparingLong(f -> f.length()))
                    .orElseThrow(),
                "rw")) {
      file.seek(file.length() / 2);
      file.write(new byte[20_000]);
    }
  }
}
