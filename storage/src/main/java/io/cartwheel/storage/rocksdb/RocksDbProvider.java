package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngineProvider;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.log.LoggedEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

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
  public BackingStore openBehindLog(
      Path directory, List<Table> tables, Map<String, String> settings) {
    return open(directory, List.copyOf(tables), RocksDbSettings.of(settings));
  }

  private static StorageEngine open(Path directory, List<Table> tables, RocksDbSettings settings) {
    DataDirectory owned =
        DataDirectory.open(directory, RocksDbEngine.NAME, RocksDbEngine.FORMAT_VERSION);
    return owned.hold(
        () -> {
          NativeLibrary.load(owned.path());
          return new RocksDbEngine(owned, OpenDatabase.open(owned, tables, settings), settings);
        });
  }
}
