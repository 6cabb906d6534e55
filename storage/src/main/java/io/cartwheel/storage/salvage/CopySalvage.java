package io.cartwheel.storage.salvage;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.SalvageFiles;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Salvages an engine that has one version of each key, by copying all readable rows into a new one.
 * The engine must still open, and the disk needs room for the copy.
 */
public final class CopySalvage {
  /** Coarse, because an engine may have to be opened again after each failed attempt. */
  private static final int PRECISION_BYTES = 8;

  private final Path directory;
  private final Function<Path, BackingStore> open;
  private final List<Damage.Loss> losses = new ArrayList<>();
  private BackingStore source;

  private CopySalvage(Path directory, Function<Path, BackingStore> open) {
    this.directory = directory;
    this.open = open;
    this.source = open.apply(directory);
  }

  /**
   * As {@link io.cartwheel.storage.StorageEngineProvider#salvage}.
   *
   * @param open opens or creates the engine in a data directory, without its log
   */
  public static Salvage of(Path directory, List<Table> tables, Function<Path, BackingStore> open) {
    return new CopySalvage(directory, open).run(tables);
  }

  private Salvage run(List<Table> tables) {
    BackingStore copy = null;
    try {
      long bytes = files().stream().mapToLong(file -> file.toFile().length()).sum();
      copy = open.apply(SalvageFiles.stage(directory, bytes));
      for (Table table : tables) {
        copy(table, new BulkLoad(copy, table));
      }
      List<String> damaged = List.of(directory.resolve("data").toString());
      Damage damage = losses.isEmpty() ? Damage.NONE : new Damage(damaged, losses, false);
      return new Salvage(directory, damage, copy, this::closeSource);
    } catch (IOException | StorageException | IllegalStateException e) {
      new Salvage(directory, Damage.NONE, copy, this::closeSource).close();
      throw Salvage.failed(directory, e);
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("data"))) {
      return files.toList();
    }
  }

  private void copy(Table table, BulkLoad load) {
    try (SkippingIterator rows =
        new SkippingIterator(range -> iterate(table, range), KeyRange.ALL, PRECISION_BYTES)) {
      while (rows.next()) {
        load.add(rows.key(), rows.value());
      }
      load.flush();
      rows.gaps().forEach(gap -> losses.add(new Damage.Loss(table, gap)));
    }
  }

  private StorageIterator iterate(Table table, KeyRange range) {
    try {
      return source.iterate(table, range.from(), range.to());
    } catch (StorageException broken) {
      reopen();
      return source.iterate(table, range.from(), range.to());
    }
  }

  /** Some libraries refuse everything once they have met damage. */
  private void reopen() {
    closeSource();
    try {
      source = open.apply(directory);
    } catch (StorageException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private void closeSource() {
    try {
      source.close();
    } catch (StorageException damaged) {
      // Nothing was written, and the directory is released all the same.
    }
  }
}
