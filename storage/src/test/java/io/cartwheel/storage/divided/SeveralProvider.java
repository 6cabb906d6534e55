package io.cartwheel.storage.divided;

import io.cartwheel.storage.EngineSettings;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngineProvider;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.divided.Division.Source;
import io.cartwheel.storage.log.LogSettings;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Three engines that have the keys of one table among them, found by name as the contract wants.
 */
public final class SeveralProvider implements StorageEngineProvider {
  static final Table ROWS = new Table("rows");
  static final List<String> ENGINES = List.of("rocksdb", "bdb", "mvstore");

  @Override
  public int spiVersion() {
    return SPI_VERSION;
  }

  @Override
  public String name() {
    return "several";
  }

  @Override
  public StorageEngine open(Path directory, List<Table> tables, Map<String, String> settings) {
    // Refuses what is no setting of a log.
    new EngineSettings(name(), settings, LogSettings.NAMES).engine();
    return DividedEngine.open(directory, tables, division(settings, ENGINES));
  }

  /** Spreads keys that are alike over all engines. */
  static Division division(Map<String, String> ofFirst, List<String> engines) {
    List<Source> sources =
        engines.stream()
            .map(name ->
                new Source(
                    StorageEngines.provider(null, name),
                    name.equals(engines.get(0)) ? ofFirst : Map.of()))
            .toList();
    return new Division(
        ROWS,
        sources,
        key -> Math.floorMod(Arrays.hashCode(key), engines.size()),
        "by hash: " + engines,
        "by hash: " + engines);
  }
}
