package io.cartwheel.storage.log;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.EngineSettings;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads the log of a closed engine, whichever engine it is. */
public final class LoggedTables {
  private LoggedTables() {}

  /**
   * The tables with which the directory was last opened; none if it has no log. Changes nothing.
   *
   * @throws StorageException if the log cannot be read
   */
  public static List<Table> of(Path directory) {
    if (!DataDirectory.exists(directory)) {
      return List.of();
    }
    try {
      LogMark mark = LogMark.read(new LogDirectory(directory), directory);
      return mark == null ? List.of() : mark.tables();
    } catch (IOException e) {
      throw new StorageException(directory + " cannot be read: " + e, e);
    }
  }

  /**
   * The log's writes to one table, in order; the engine may lack them. Only for small tables.
   *
   * @throws StorageException if the log cannot be read, or is damaged
   */
  public static List<WriteBatch.Operation> writesTo(
      Table table, Path directory, String engine, Map<String, String> ofEngine) {
    LogSettings settings =
        LogSettings.of(new EngineSettings(engine, ofEngine, List.copyOf(ofEngine.keySet())));
    List<WriteBatch.Operation> writes = new ArrayList<>();
    Consumer<WriteBatch> collect =
        batch ->
            batch.operations().stream().filter(op -> op.table().equals(table)).forEach(writes::add);
    try {
      new LogReplay(new LogDirectory(directory), directory, settings, collect).run();
      return writes;
    } catch (IOException e) {
      throw new StorageException(directory + " cannot be read: " + e, e);
    }
  }
}
