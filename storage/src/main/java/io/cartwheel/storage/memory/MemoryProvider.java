package io.cartwheel.storage.memory;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.EngineSettings;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngineProvider;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Opens {@link MemoryEngine}s that forget; they have no settings. */
public final class MemoryProvider implements StorageEngineProvider {
  private static final String NAME = "memory";

  @Override
  public int spiVersion() {
    return SPI_VERSION;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public StorageEngine open(Path directory, List<Table> tables, Map<String, String> settings) {
    return open(none(settings).engine(), directory, List.copyOf(tables), false);
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    none(settings);
  }

  private static EngineSettings none(Map<String, String> settings) {
    return new EngineSettings(NAME, settings, List.of());
  }

  @Override
  public boolean isDurable() {
    return false;
  }

  /** An empty engine for a process that has no data directory. */
  public static StorageEngine withoutDirectory(List<Table> tables) {
    Map<Table, Treap> contents = new HashMap<>();
    tables.forEach(table -> contents.put(table, Treap.EMPTY));
    return new MemoryEngine(NAME, null, contents, false);
  }

  /** As {@link MemoryEngine}. */
  static StorageEngine open(String name, Path directory, List<Table> tables, boolean isKept) {
    DataDirectory owned = DataDirectory.open(directory, name, MemoryEngine.FORMAT_VERSION);
    return owned.hold(() -> new MemoryEngine(name, owned, contents(owned, tables, isKept), isKept));
  }

  /**
   * New tables are recorded before a log can name them, so that a release without them refuses the
   * directory.
   */
  private static Map<Table, Treap> contents(
      DataDirectory directory, List<Table> tables, boolean isKept) {
    Map<Table, Treap> contents = CheckpointFile.read(directory, tables);
    boolean hasNewTables = !contents.keySet().containsAll(tables);
    tables.forEach(table -> contents.putIfAbsent(table, Treap.EMPTY));
    if (isKept && hasNewTables) {
      try {
        CheckpointFile.write(directory.data(), contents);
      } catch (IOException e) {
        throw new StorageException(directory.path() + " cannot be written: " + e.getMessage(), e);
      }
    }
    return contents;
  }
}
