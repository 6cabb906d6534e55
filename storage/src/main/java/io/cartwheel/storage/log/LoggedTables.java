package io.cartwheel.storage.log;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Tells the tables of a closed engine from its log, whichever engine it is. */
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
}
