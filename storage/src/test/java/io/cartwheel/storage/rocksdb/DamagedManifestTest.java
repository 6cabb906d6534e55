package io.cartwheel.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The newer of two table files overwrites one key of the older file, and deletes the other. */
class DamagedManifestTest {
  private static final Table ROWS = new Table("rows");
  private static final List<Table> TABLES = List.of(ROWS);
  private static final byte[] OVERWRITTEN = {1};
  private static final byte[] DELETED = {2};
  private static final byte[] OLD = {3};
  private static final byte[] NEW = {4};

  enum Harm {
    TRUNCATED,
    ZEROED_END,
    FLIPPED_BIT,
    UNREADABLE,
    UNREADABLE_CURRENT,
    MISSING,
    MISSING_CURRENT
  }

  private final RocksDbProvider provider = new RocksDbProvider();
  private Path directory;

  /** Of the manifest, before the newer file was added. */
  private int earlierBytes;

  @BeforeEach
  void useDirectory(@TempDir Path root) {
    directory = root.resolve("node");
  }

  @ParameterizedTest
  @EnumSource
  void damage_stopsTheOpening_andASalvageKeepsAllRows(Harm harm) throws IOException {
    try (BackingStore store = open()) {
      fill(store);
    }
    inflict(harm);
    List<Path> before = files(directory, ".*");

    String refusal = assertThrows(StorageException.class, () -> open().close()).getMessage();

    assertTrue(refusal.matches(".* is damaged: .*(MANIFEST-|CURRENT).*"), refusal);
    assertEquals(before, files(directory, ".*"));
    Damage damage = salvage();
    assertEquals(List.of(), damage.losses());
    assertFalse(damage.mayLackMore());
    assertLatestRows();
  }

  @Test
  void mirror_followsACompaction_soThatItSurvivesACrash() throws IOException {
    try (BackingStore store = open()) {
      fill(store);
      Compaction compaction = store.compaction();
      while (compaction.step()) {}
      directory = copyAsACrashLeavesIt();
    }
    inflict(Harm.MISSING);

    assertFalse(salvage().mayLackMore());

    assertLatestRows();
  }

  @Test
  void longManifest_isReplaced_andSoIsItsMirror() throws IOException {
    try (BackingStore store = open()) {
      Path first = manifest();
      // An edit holds the first and the last key of its file.
      byte[] longKey = new byte[128 << 10];
      for (int i = 0; i < 40; i++) {
        store.load(ROWS, List.of(new Operation(ROWS, longKey, NEW)));
        Compaction compaction = store.compaction();
        while (compaction.step()) {}
      }
      fill(store);
      assertFalse(Files.exists(first));
      assertEquals(1, files(directory, ".*\\.mirror").size());
      directory = copyAsACrashLeavesIt();
    }
    inflict(Harm.MISSING);

    assertFalse(salvage().mayLackMore());

    assertLatestRows();
  }

  @Test
  void editThatAPowerLossHasTorn_isDropped() throws IOException {
    byte[] mirrored;
    try (BackingStore store = open()) {
      fill(store);
      mirrored = Files.readAllBytes(mirror());
      byte[] longKey = new byte[8 << 10];
      Arrays.fill(longKey, (byte) 9);
      store.load(ROWS, List.of(new Operation(ROWS, longKey, NEW)));
    }
    Files.write(mirror(), mirrored);
    byte[] torn = Files.readAllBytes(manifest());
    Arrays.fill(torn, 4096, 8192, (byte) 0);
    Files.write(manifest(), torn);

    assertLatestRows();
  }

  @Test
  void checkpoint_hasAMirrorToo() throws IOException {
    try (BackingStore store = open()) {
      fill(store);
      directory = directory.resolveSibling("checkpoint");
      store.checkpoint(directory);
    }
    inflict(Harm.FLIPPED_BIT);

    salvage();

    assertLatestRows();
  }

  @Test
  void unreadableMirror_isReplacedAtTheNextOpening() throws IOException {
    try (BackingStore store = open()) {
      fill(store);
    }
    makeUnreadable(mirror());

    assertLatestRows();

    assertTrue(Manifest.validBytes(mirror()) > 0);
  }

  @Test
  void damagedMirror_doesNoHarm() throws IOException {
    try (BackingStore store = open()) {
      fill(store);
    }
    Files.write(mirror(), new byte[100_000]);

    assertLatestRows();
  }

  @Test
  void bothWithoutTheirEnd_castDoubtOnTheResult() throws IOException {
    try (BackingStore store = open()) {
      fill(store);
    }
    Files.write(mirror(), Arrays.copyOf(Files.readAllBytes(mirror()), earlierBytes));
    inflict(Harm.MISSING);

    assertTrue(salvage().mayLackMore());
  }

  private void fill(BackingStore store) throws IOException {
    store.load(ROWS, writes(OLD, OLD));
    earlierBytes = (int) Files.size(manifest());
    store.load(ROWS, writes(NEW, null));
  }

  private static List<Operation> writes(byte[] first, byte[] second) {
    return List.of(new Operation(ROWS, OVERWRITTEN, first), new Operation(ROWS, DELETED, second));
  }

  private void inflict(Harm harm) throws IOException {
    byte[] bytes = Files.readAllBytes(manifest());
    byte[] beginning = Arrays.copyOf(bytes, earlierBytes);
    switch (harm) {
      case TRUNCATED -> Files.write(manifest(), beginning);
      case ZEROED_END -> Files.write(manifest(), Arrays.copyOf(beginning, bytes.length));
      case FLIPPED_BIT -> {
        bytes[bytes.length / 2] ^= 1;
        Files.write(manifest(), bytes);
      }
      case UNREADABLE -> makeUnreadable(manifest());
      case UNREADABLE_CURRENT -> makeUnreadable(directory.resolve("data/CURRENT"));
      case MISSING -> Files.delete(manifest());
      case MISSING_CURRENT -> Files.delete(directory.resolve("data/CURRENT"));
    }
  }

  private Damage salvage() {
    try (Salvage salvage = provider.salvage(directory, TABLES, Map.of(), Salvage.Mode.DISTRUST)) {
      assertEquals(1, salvage.damage().files().size());
      salvage.commit();
      return salvage.damage();
    }
  }

  private void assertLatestRows() {
    try (BackingStore store = open()) {
      assertArrayEquals(NEW, store.get(ROWS, OVERWRITTEN));
      assertNull(store.get(ROWS, DELETED));
    }
  }

  private BackingStore open() {
    return provider.openBehindLog(directory, TABLES, Map.of());
  }

  private Path copyAsACrashLeavesIt() throws IOException {
    Path copy = directory.resolveSibling("crashed");
    Files.createDirectories(copy.resolve("data"));
    Files.copy(directory.resolve("FORMAT"), copy.resolve("FORMAT"));
    for (Path file : files(directory, ".*")) {
      Files.copy(file, copy.resolve(directory.relativize(file)));
    }
    return copy;
  }

  private Path manifest() throws IOException {
    return files(directory, "MANIFEST-\\d+").get(0);
  }

  private Path mirror() throws IOException {
    return files(directory, ".*\\.mirror").get(0);
  }

  private static List<Path> files(Path directory, String pattern) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("data"))) {
      return files.filter(file -> file.getFileName().toString().matches(pattern)).sorted().toList();
    }
  }

  /** Like a file on bad sectors, a directory can be opened, but every read of it fails. */
  private static void makeUnreadable(Path file) throws IOException {
    Files.delete(file);
    Files.createDirectory(file);
  }
}
