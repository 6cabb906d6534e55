package io.cartwheel.storage.divided;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.EngineSettings;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.log.LogSettings;
import io.cartwheel.storage.log.LoggedEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Opens several engines that have the keys of one table among them. One log is in front of all, so
 * a batch is there as a whole or not at all, whichever engines it goes to.
 *
 * <pre>
 * data/RULE        see {@link Rule}
 * data/ENGINE/     a data directory for each
 * </pre>
 */
public final class DividedEngine {
  private DividedEngine() {}

  /**
   * Opens or creates the engines in one directory; as {@link
   * io.cartwheel.storage.StorageEngineProvider#open}. The log has the settings of the first.
   */
  public static StorageEngine open(Path path, List<Table> tables, Division division) {
    for (Division.Source source : division.engines()) {
      if (!source.provider().isDurable()) {
        throw new StorageException(
            "the storage engine '"
                + source.name()
                + "' forgets what it has, so it cannot be one of several; take another");
      }
    }
    LogSettings log = logSettings(division.engines().get(0));
    DataDirectory directory = DataDirectory.open(path, DataDirectory.SEVERAL, Rule.FORMAT_VERSION);
    BackingStore store = directory.hold(() -> openAll(directory, tables, division));
    return LoggedEngine.open(store, path, tables, log);
  }

  /** The data directory of one of the engines. */
  public static Path directoryOf(Path path, String engine) {
    return path.resolve("data").resolve(engine);
  }

  private static LogSettings logSettings(Division.Source first) {
    Map<String, String> ofLog = new TreeMap<>(first.settings());
    ofLog.keySet().retainAll(LogSettings.NAMES);
    return LogSettings.of(new EngineSettings(first.name(), ofLog, LogSettings.NAMES));
  }

  private static DividedStore openAll(
      DataDirectory directory, List<Table> tables, Division division) {
    Path data = directory.data();
    List<BackingStore> stores = new ArrayList<>();
    boolean opened = false;
    try {
      boolean isMade = Rule.check(directory, division);
      for (Division.Source source : division.engines()) {
        Path own = directoryOf(directory.path(), source.name());
        if (isMade && !Files.isDirectory(own)) {
          // Created anew it would be empty, and the node would not know what it has lost.
          throw new IOException(own + " is missing");
        }
        List<Table> its = stores.isEmpty() ? tables : List.of(division.table());
        stores.add(source.provider().openBehindLog(own, its, source.settings()));
      }
      if (!isMade) {
        Rule.write(data, division, true);
      }
      opened = true;
      return new DividedStore(directory, division, stores);
    } catch (IOException e) {
      throw StorageException.damaged(directory.path(), String.valueOf(e.getMessage()), e);
    } finally {
      if (!opened) {
        DividedStore.closeAll(stores);
      }
    }
  }
}
