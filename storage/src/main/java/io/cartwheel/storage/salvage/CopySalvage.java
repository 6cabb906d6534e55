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
import org.jspecify.annotations.Nullable;

/**
 * Salvages an engine that has one version of each key, by copying all readable rows into a new one.
 * The engine must still open, and the disk needs room for the copy.
 */
public final class CopySalvage {
  /** Coarse, because an engine may have to be opened again after each failed attempt. */
  private static final int PRECISION_BYTES = 8;

  private final Path directory;
  private final Function<Path, BackingStore> open;
  private final boolean walksOnlyKeys;
  private final List<Damage.Loss> losses = new ArrayList<>();
  private BackingStore source;

  private CopySalvage(Path directory, Function<Path, BackingStore> open, boolean walksOnlyKeys) {
    this.walksOnlyKeys = walksOnlyKeys;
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
    return new CopySalvage(directory, open, false).run(tables, open);
  }

  /**
   * The same for an engine that keeps its keys apart from the values. A damaged value then costs
   * one attempt, where the search for its end would take hundreds.
   *
   * @param openKeys opens the damaged engine so that its iterators read no values
   */
  public static Salvage byKeys(
      Path directory,
      List<Table> tables,
      Function<Path, BackingStore> open,
      Function<Path, BackingStore> openKeys) {
    return new CopySalvage(directory, openKeys, true).run(tables, open);
  }

  private Salvage run(List<Table> tables, Function<Path, BackingStore> create) {
    BackingStore copy = null;
    try {
      long bytes = files().stream().mapToLong(file -> file.toFile().length()).sum();
      copy = create.apply(SalvageFiles.stage(directory, bytes));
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
    for (KeyRange left = KeyRange.ALL; left != null; ) {
      left = copyUntilLostValue(table, left, load);
    }
    load.flush();
  }

  /** Returns what is left of the range after a lost value, or null at its end. */
  private @Nullable KeyRange copyUntilLostValue(Table table, KeyRange range, BulkLoad load) {
    byte[] lost = null;
    try (SkippingIterator rows =
        new SkippingIterator(part -> iterate(table, part), range, PRECISION_BYTES)) {
      while (lost == null && rows.next()) {
        byte[] value = walksOnlyKeys ? valueOf(table, rows.key()) : rows.value();
        if (value == null) {
          lost = rows.key();
        } else {
          load.add(rows.key(), value);
        }
      }
      rows.gaps().forEach(gap -> losses.add(new Damage.Loss(table, gap)));
    }
    if (lost == null) {
      return null;
    }
    byte[] next = KeyRange.successor(lost);
    losses.add(new Damage.Loss(table, new KeyRange(lost, next)));
    reopen();
    return new KeyRange(next, range.to());
  }

  private byte @Nullable [] valueOf(Table table, byte[] key) {
    try {
      return source.get(table, key);
    } catch (StorageException damaged) {
      return null;
    }
  }

  private StorageIterator iterate(Table table, KeyRange range) {
    try {
      // Shows whether an earlier failure has broken the engine, which a new iterator may not.
      source.get(table, KeyRange.ALL.from());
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
