package io.cartwheel.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.DurableFiles;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.SalvageFiles;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch.Operation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three table files lie on top of each other; each overwrites and deletes keys of those below. */
@Tag("slow")
class RocksDbSalvageTest {
  private static final Table ROWS = new Table("rows");
  private static final Table NOTES = new Table("notes");
  private static final List<Table> TABLES = List.of(ROWS, NOTES);
  private static final Operation NOTE = new Operation(NOTES, new byte[] {1}, new byte[] {2});
  private static final int KEYS = 3_000;

  private final RocksDbProvider provider = new RocksDbProvider();
  private final Map<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
  private Path root;
  private Path directory;

  private interface Harm {
    void to(RandomAccessFile file) throws IOException;
  }

  @BeforeEach
  void fill(@TempDir Path temporary) {
    root = temporary;
    directory = root.resolve("node");
    SplittableRandom random = new SplittableRandom(1);
    try (BackingStore store = open()) {
      for (int layer = 0; layer < 3; layer++) {
        List<Operation> writes = new ArrayList<>();
        for (int i = 0; i < KEYS; i += 1 + random.nextInt(1 + layer)) {
          byte[] key = ByteBuffer.allocate(Long.BYTES).putLong((long) i << 50).array();
          byte[] value = layer > 0 && random.nextInt(3) == 0 ? null : new byte[300];
          if (value != null) {
            random.nextBytes(value);
          }
          writes.add(new Operation(ROWS, key, value));
          expected.compute(key, (same, before) -> value);
        }
        store.load(ROWS, writes);
      }
    }
  }

  @Test
  void badBlock_costsOnlyItsRange_atEveryLevel() throws IOException {
    for (int layer = 0; layer < 3; layer++) {
      useCopy();
      Path file = tableFiles().get(layer);
      flipBit(file, Files.size(file) / 2);
      assertTrue(provider.isDamage(assertThrows(StorageException.class, this::contents)));

      Damage damage = salvage(Salvage.Mode.DISTRUST);

      assertEquals(List.of(file.toString()), damage.files());
      int lost = assertOnlyLossesAreMissing(damage);
      assertTrue(lost > 0 && lost < 60, lost + " keys are lost");
    }
  }

  @Test
  void missingTruncatedOrZeroedFile_bringsNoOlderValueBack() throws IOException {
    List<Harm> harms =
        List.of(
            file -> file.setLength(file.length() / 2),
            file -> file.setLength(0),
            file -> file.write(new byte[(int) file.length()]),
            file -> file.write(new byte[(int) file.length() / 2]));
    for (Harm harm : harms) {
      useCopy();
      harm(tableFiles().get(1), harm);
      assertTrue(provider.isDamage(assertThrows(StorageException.class, this::contents)));
      assertTrue(assertOnlyLossesAreMissing(salvage(Salvage.Mode.DISTRUST)) > 0);
    }
    useCopy();
    Files.delete(tableFiles().get(1));
    assertTrue(provider.isDamage(assertThrows(StorageException.class, this::contents)));
    Damage damage = salvage(Salvage.Mode.DISTRUST);
    assertOnlyLossesAreMissing(damage);
    assertFalse(damage.mayLackMore());
  }

  /** The end of a file has its filter, its index, its properties and its footer. */
  @Test
  @Tag("long")
  @Tag("storage")
  void flippedBitInAnyKindOfBlock_bringsNoWrongValue() throws IOException {
    int withoutLoss = 0;
    int withAllLost = 0;
    for (int back = 1; back < 7_000; back += 7 + back / 12) {
      useCopy();
      Path file = tableFiles().get(1);
      flipBit(file, Files.size(file) - back);

      Damage damage = salvage(Salvage.Mode.DISTRUST);

      int lost = assertOnlyLossesAreMissing(damage);
      withoutLoss += lost == 0 && !damage.files().isEmpty() ? 1 : 0;
      withAllLost += lost > expected.size() / 2 ? 1 : 0;
      assertEquals(Damage.NONE, salvage(Salvage.Mode.DISTRUST));
    }
    assertTrue(withoutLoss > 0, "a bad filter costs no rows");
    assertTrue(withAllLost > 0, "a bad footer costs the file's range");
  }

  @Test
  void severalBadBlocksInSeveralFiles_andASecondSalvage_keepTheRowsBetween() throws IOException {
    for (Path file : tableFiles()) {
      flipBit(file, 0);
      flipBit(file, Files.size(file) / 3);
    }
    assertTrue(assertOnlyLossesAreMissing(salvage(Salvage.Mode.DISTRUST)) < 200);
    expected.keySet().retainAll(contents().keySet());

    for (Path file : tableFiles()) {
      flipBit(file, Files.size(file) / 4);
    }
    assertOnlyLossesAreMissing(salvage(Salvage.Mode.DISTRUST));
  }

  @Test
  void keepOlder_keepsWhatOtherFilesHave() throws IOException {
    Files.delete(tableFiles().get(2));

    salvage(Salvage.Mode.KEEP_OLDER);

    assertTrue(contents().size() > KEYS / 2);
  }

  @Test
  void withoutCommit_nothingChanges() throws IOException {
    flipBit(tableFiles().get(0), 10_000);
    Map<Path, String> before = checksums();

    provider.salvage(directory, TABLES, Map.of(), Salvage.Mode.DISTRUST).close();

    assertEquals(before, checksums());
  }

  @Test
  void crashBetweenTheRenames_stillOpensTheCopy() throws IOException {
    flipBit(tableFiles().get(0), 10_000);
    Damage damage = salvage(Salvage.Mode.DISTRUST);
    Files.move(directory.resolve("data"), root.resolve("set aside"));

    assertOnlyLossesAreMissing(damage);
  }

  @Test
  void replacedFiles_areSetAside() throws IOException {
    Path file = tableFiles().get(0);
    flipBit(file, 10_000);
    byte[] damaged = Files.readAllBytes(file);

    salvage(Salvage.Mode.DISTRUST);

    try (BackingStore store = open()) {
      assertNotNull(store.get(NOTES, NOTE.key()));
    }
    Path kept = SalvageFiles.setAside(directory).resolve("1").resolve(file.getFileName());
    assertArrayEquals(damaged, Files.readAllBytes(kept));
  }

  @Test
  void tornEndOfTheManifest_isNoObstacle() throws IOException {
    flipBit(tableFiles().get(0), 10_000);
    Files.write(manifest(), new byte[] {1, 2, 3, 4, 50, 0, 1, 9}, StandardOpenOption.APPEND);

    assertOnlyLossesAreMissing(salvage(Salvage.Mode.DISTRUST));
  }

  @Test
  void damagedManifestWithoutAMirror_isRefused_andNothingChanges() throws IOException {
    for (Path file : filesIn(directory)) {
      if (file.toString().endsWith(".mirror")) {
        Files.delete(file);
      }
    }
    flipBit(manifest(), Files.size(manifest()) / 2);
    Map<Path, String> before = checksums();

    String reason =
        assertThrows(StorageException.class, () -> salvage(Salvage.Mode.DISTRUST)).getMessage();

    assertTrue(reason.toLowerCase(Locale.ROOT).contains("manifest"), reason);
    assertEquals(before, checksums());
  }

  @Test
  void missingFileBesideAnUnlistedOne_castsDoubtOnTheManifest() throws IOException {
    Files.move(tableFiles().get(0), directory.resolve("data/000999.sst"));

    assertTrue(salvage(Salvage.Mode.DISTRUST).mayLackMore());
  }

  private Damage salvage(Salvage.Mode mode) {
    try (Salvage salvage = provider.salvage(directory, TABLES, Map.of(), mode)) {
      if (!salvage.damage().files().isEmpty()) {
        salvage.copy().load(NOTES, List.of(NOTE));
        salvage.commit();
      }
      return salvage.damage();
    }
  }

  /** Returns how many keys are lost. */
  private int assertOnlyLossesAreMissing(Damage damage) {
    List<KeyRange> losses = damage.lostIn(ROWS);
    Map<byte[], byte[]> found = contents();
    int lost = 0;
    try (BackingStore store = open()) {
      for (Map.Entry<byte[], byte[]> row : expected.entrySet()) {
        boolean isLost = losses.stream().anyMatch(range -> range.contains(row.getKey()));
        assertArrayEquals(isLost ? null : row.getValue(), found.remove(row.getKey()));
        assertArrayEquals(isLost ? null : row.getValue(), store.get(ROWS, row.getKey()));
        lost += isLost ? 1 : 0;
      }
    }
    assertEquals(0, found.size(), "deleted keys are back");
    return lost;
  }

  private Map<byte[], byte[]> contents() {
    Map<byte[], byte[]> found = new TreeMap<>(Arrays::compareUnsigned);
    try (BackingStore store = open();
        StorageIterator rows = store.iterate(ROWS, null, null)) {
      while (rows.next()) {
        found.put(rows.key(), rows.value());
      }
    }
    return found;
  }

  private BackingStore open() {
    return provider.openBehindLog(directory, TABLES, Map.of());
  }

  /** Goes on with a fresh copy of the undamaged directory. */
  private void useCopy() throws IOException {
    Path original = root.resolve("node");
    directory = root.resolve("copy");
    DurableFiles.deleteTree(directory);
    Files.createDirectories(directory.resolve("data"));
    Files.copy(original.resolve("FORMAT"), directory.resolve("FORMAT"));
    for (Path file : filesIn(original)) {
      Files.copy(file, directory.resolve("data").resolve(file.getFileName()));
    }
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("data"))) {
      return files.sorted().toList();
    }
  }

  /** The oldest first. */
  private List<Path> tableFiles() throws IOException {
    return filesIn(directory).stream().filter(file -> file.toString().endsWith(".sst")).toList();
  }

  private Path manifest() throws IOException {
    Path data = directory.resolve("data");
    return data.resolve(Files.readString(data.resolve("CURRENT"), UTF_8).strip());
  }

  private Map<Path, String> checksums() throws IOException {
    Map<Path, String> sums = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sums.put(file, Integer.toHexString(Arrays.hashCode(Files.readAllBytes(file))));
      }
    }
    return sums;
  }

  private static void flipBit(Path path, long at) throws IOException {
    harm(
        path,
        file -> {
          file.seek(at);
          int before = file.read();
          file.seek(at);
          file.write(before ^ 1);
        });
  }

  private static void harm(Path path, Harm harm) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      harm.to(file);
    }
  }
}
