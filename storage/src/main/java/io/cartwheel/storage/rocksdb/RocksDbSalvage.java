package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.Damage;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DurableFiles;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.SalvageFiles;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.salvage.BulkLoad;
import io.cartwheel.storage.salvage.SkippingIterator;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Makes a sound database from one with damaged table files. It writes about as much as these hold.
 *
 * <ol>
 *   <li>Every table file is checked. A damaged manifest is mended from its {@link ManifestMirror}.
 *   <li>The copy gets hard links to the sound files, and a manifest without the others.
 *   <li>Within the key ranges of the damaged files, the copy is compared with what can still be
 *       read from the original, and gets the difference. That includes the damaged files' deletes,
 *       which a reader of single files cannot see.
 *   <li>Each range that could not be read is deleted at all levels.
 * </ol>
 */
final class RocksDbSalvage {
  /** Enough to tell the elements of a collection apart, unless its key is very long. */
  private static final int PRECISION_BYTES = 128;

  private final DataDirectory directory;
  private final List<Table> tables;
  private final RocksDbSettings settings;
  private final List<TableFile> sound = new ArrayList<>();
  private final List<TableFile> withBadBlocks = new ArrayList<>();
  private final List<TableFile> unreadable = new ArrayList<>();
  private final List<Damage.Loss> losses = new ArrayList<>();
  private final ManifestMirror mirror;
  private @Nullable Path damagedManifest;
  private @Nullable RocksDbEngine copy;

  /**
   * @param directory released with the salvage, or if that fails
   */
  RocksDbSalvage(DataDirectory directory, List<Table> tables, RocksDbSettings settings) {
    this.directory = directory;
    this.tables = tables;
    this.settings = settings;
    this.mirror = new ManifestMirror(directory.data());
  }

  Salvage run(Salvage.Mode mode) {
    Salvage salvage = null;
    try {
      NativeLibrary.load(directory.path());
      checkFiles();
      Damage damage = damagedPaths().isEmpty() ? Damage.NONE : makeCopy(mode);
      salvage = new Salvage(directory.path(), damage, copy, directory::close);
      return salvage;
    } catch (IOException | RocksDBException | StorageException | IllegalStateException e) {
      throw Salvage.failed(directory.path(), e);
    } finally {
      if (salvage == null) {
        new Salvage(directory.path(), Damage.NONE, copy, directory::close).close();
      }
    }
  }

  private void checkFiles() throws IOException, RocksDBException {
    Path withManifest = directory.data();
    damagedManifest = mirror.findDamage();
    if (damagedManifest != null) {
      withManifest = Files.createDirectory(SalvageFiles.stage(directory.path(), 0));
      copyAllButTables(withManifest);
    }
    try (DamagedDatabase database = new DamagedDatabase(withManifest, settings)) {
      for (TableFile file : database.filesIn(directory.data())) {
        switch (file.check()) {
          case SOUND -> sound.add(file);
          case BAD_BLOCKS -> withBadBlocks.add(file);
          case UNREADABLE -> unreadable.add(file);
        }
      }
    }
  }

  private List<TableFile> damaged() {
    return Stream.concat(withBadBlocks.stream(), unreadable.stream()).toList();
  }

  private List<String> damagedPaths() {
    return Stream.concat(
            Stream.ofNullable(damagedManifest), damaged().stream().map(TableFile::path))
        .map(Path::toString)
        .toList();
  }

  private Damage makeCopy(Salvage.Mode mode) throws IOException, RocksDBException {
    // The rows of the damaged files are written once, and perhaps compacted once.
    long neededBytes = 2 * withBadBlocks.stream().mapToLong(TableFile::sizeBytes).sum();
    Path stage = SalvageFiles.stage(directory.path(), neededBytes);
    DataDirectory owned =
        DataDirectory.open(stage, RocksDbEngine.NAME, RocksDbEngine.FORMAT_VERSION);
    RocksDbEngine engine = owned.hold(() -> openWithoutDamaged(owned));
    copy = engine;
    // An unreadable file of level 0 would fail every iterator, also outside its range.
    Path readable = Files.createDirectory(stage.resolve("readable"));
    linkAllBut(unreadable, readable);
    try (DamagedDatabase original = new DamagedDatabase(readable, settings)) {
      for (Table table : tables) {
        for (KeyRange range : rangesOf(withBadBlocks, table)) {
          copyDifference(original, engine, table, range);
        }
        rangesOf(unreadable, table).forEach(range -> losses.add(new Damage.Loss(table, range)));
      }
    }
    if (mode == Salvage.Mode.DISTRUST) {
      losses.forEach(loss -> engine.deleteRange(loss.table(), loss.range()));
      engine.flush();
    }
    return new Damage(damagedPaths(), losses, isManifestSuspect());
  }

  private RocksDbEngine openWithoutDamaged(DataDirectory stage) {
    try {
      linkAllBut(damaged(), stage.data());
    } catch (IOException e) {
      throw new StorageException(e.toString(), e);
    }
    return new RocksDbEngine(stage, OpenDatabase.open(stage, tables, settings), settings);
  }

  /** Only table files are linked: RocksDB never changes those. */
  private void linkAllBut(List<TableFile> omitted, Path target) throws IOException {
    for (TableFile file : Stream.concat(sound.stream(), withBadBlocks.stream()).toList()) {
      if (!omitted.contains(file)) {
        link(file.path(), target.resolve(file.path().getFileName()));
      }
    }
    copyAllButTables(target);
    Manifest.remove(target, omitted);
  }

  private void copyAllButTables(Path target) throws IOException {
    for (Path file : filesNamed("IDENTITY|\\d+\\.log")) {
      DurableFiles.sync(Files.copy(file, target.resolve(file.getFileName())));
    }
    mirror.copyManifestTo(target);
  }

  private static void link(Path file, Path link) throws IOException {
    try {
      Files.createLink(link, file);
    } catch (UnsupportedOperationException | FileSystemException hasNoLinks) {
      DurableFiles.sync(Files.copy(file, link));
    }
  }

  private List<Path> filesNamed(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(directory.data())) {
      return files.filter(file -> String.valueOf(file.getFileName()).matches(pattern)).toList();
    }
  }

  private static List<KeyRange> rangesOf(List<TableFile> files, Table table) {
    return KeyRange.union(
        files.stream().filter(file -> file.table().equals(table)).map(TableFile::keys).toList());
  }

  /** Makes the copy equal to the original wherever that can be read. */
  private void copyDifference(
      DamagedDatabase original, RocksDbEngine engine, Table table, KeyRange range) {
    BulkLoad load = new BulkLoad(engine, table);
    try (SkippingIterator wanted =
            new SkippingIterator(part -> original.iterate(table, part), range, PRECISION_BYTES);
        StorageIterator present = engine.iterate(table, range.from(), range.to())) {
      boolean hasWanted = wanted.next();
      boolean hasPresent = present.next();
      int gap = 0;
      while (hasWanted || hasPresent) {
        byte[] key = hasPresent ? present.key() : wanted.key();
        int order = !hasPresent ? -1 : !hasWanted ? 1 : Arrays.compareUnsigned(wanted.key(), key);
        if (order > 0) {
          List<KeyRange> gaps = wanted.gaps();
          while (gap < gaps.size() && Arrays.compareUnsigned(gaps.get(gap).to(), key) <= 0) {
            gap++;
          }
          if (gap == gaps.size() || !gaps.get(gap).contains(key)) {
            load.add(key, null);
          }
        } else if (order < 0 || !Arrays.equals(wanted.value(), present.value())) {
          load.add(wanted.key(), wanted.value());
        }
        hasWanted = order <= 0 ? wanted.next() : hasWanted;
        hasPresent = order >= 0 ? present.next() : hasPresent;
      }
      load.flush();
      wanted.gaps().forEach(lost -> losses.add(new Damage.Loss(table, lost)));
    }
  }

  /**
   * A manifest that has lost its end lists files that a compaction has deleted since, and does not
   * list the newer files that have replaced them. A mirror that lags may only lack newer files.
   */
  private boolean isManifestSuspect() throws IOException {
    long newest =
        Stream.concat(sound.stream(), damaged().stream())
            .mapToLong(TableFile::number)
            .max()
            .orElse(0);
    return (damagedManifest != null
            || unreadable.stream().anyMatch(file -> !Files.exists(file.path())))
        && filesNamed("\\d{1,18}\\.sst").stream().anyMatch(f -> TableFile.numberOf(f) > newest);
  }
}
