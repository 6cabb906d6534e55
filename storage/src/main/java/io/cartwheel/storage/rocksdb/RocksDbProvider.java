package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngineProvider;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.log.LoggedEngine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Opens {@link RocksDbEngine}s, with the settings of {@link RocksDbSettings}. */
public final class RocksDbProvider implements StorageEngineProvider {
  @Override
  public int spiVersion() {
    return SPI_VERSION;
  }

  @Override
  public String name() {
    return RocksDbEngine.NAME;
  }

  @Override
  public StorageEngine open(Path directory, List<Table> tables, Map<String, String> settings) {
    RocksDbSettings checked = RocksDbSettings.of(settings);
    List<Table> all = List.copyOf(tables);
    StorageEngine engine = open(directory, all, checked);
    return checked.hasLog()
        ? LoggedEngine.open(engine, directory, all, checked.log())
        : LoggedEngine.remove(engine, directory, all, checked.log());
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    RocksDbSettings.of(settings);
  }

  @Override
  public @Nullable StorageEngine openUnconverted(
      Path directory, List<Table> tables, Map<String, String> settings) {
    RocksDbSettings checked = RocksDbSettings.of(settings);
    if (!DataDirectory.exists(directory)) {
      return null;
    }
    DataDirectory owned =
        DataDirectory.openUnconverted(directory, RocksDbEngine.NAME, RocksDbEngine.FORMAT_VERSION);
    StorageEngine engine = null;
    try {
      NativeLibrary.load(owned.path());
      List<Table> stored = storedTables(owned, tables);
      if (stored.isEmpty() || (stored.equals(tables) && !owned.wasOutdated())) {
        return null;
      }
      engine = new RocksDbEngine(owned, OpenDatabase.open(owned, stored, checked), checked);
      // An earlier release may know no log, but none needs one.
      return LoggedEngine.remove(engine, directory, stored, checked.log());
    } finally {
      if (engine == null) {
        owned.close();
      }
    }
  }

  /** Those of these tables that the database has; none if it is absent or cannot be read. */
  private static List<Table> storedTables(DataDirectory directory, List<Table> tables) {
    try (Options options = new Options()) {
      List<String> families =
          RocksDB.listColumnFamilies(options, directory.data().toString()).stream()
              .map(name -> new String(name, StandardCharsets.UTF_8))
              .toList();
      return tables.stream().filter(table -> families.contains(table.name())).toList();
    } catch (RocksDBException e) {
      // The regular opening tells damage from absence.
      return List.of();
    }
  }

  @Override
  public boolean isDamage(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(cause -> cause instanceof RocksDBException e && TableFile.isDamage(e));
  }

  @Override
  public Salvage salvage(
      Path directory, List<Table> tables, Map<String, String> settings, Salvage.Mode mode) {
    RocksDbSettings checked = RocksDbSettings.of(settings);
    DataDirectory owned =
        DataDirectory.openUnconverted(directory, RocksDbEngine.NAME, RocksDbEngine.FORMAT_VERSION);
    return new RocksDbSalvage(owned, List.copyOf(tables), checked).run(mode);
  }

  @Override
  public BackingStore openBehindLog(
      Path directory, List<Table> tables, Map<String, String> settings) {
    return open(directory, List.copyOf(tables), RocksDbSettings.of(settings));
  }

  private static StorageEngine open(Path directory, List<Table> tables, RocksDbSettings settings) {
    DataDirectory owned =
        DataDirectory.open(directory, RocksDbEngine.NAME, RocksDbEngine.FORMAT_VERSION);
    return owned.hold(() -> {
      NativeLibrary.load(owned.path());
      return new RocksDbEngine(owned, OpenDatabase.open(owned, tables, settings), settings);
    });
  }
}
