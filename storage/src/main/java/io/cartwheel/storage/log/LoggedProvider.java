package io.cartwheel.storage.log;

import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngineProvider;
import io.cartwheel.storage.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Opens engines that always have a log in front: what is behind it is only good at bulk. */
public abstract class LoggedProvider implements StorageEngineProvider {
  private final String name;

  /**
   * @param name of the engine
   */
  protected LoggedProvider(String name) {
    this.name = name;
  }

  @Override
  public final String name() {
    return name;
  }

  /** Reads the settings of the log, and checks all others. */
  protected abstract LogSettings logSettings(Map<String, String> settings);

  @Override
  public void checkSettings(Map<String, String> settings) {
    logSettings(settings);
  }

  @Override
  public final StorageEngine open(
      Path directory, List<Table> tables, Map<String, String> settings) {
    List<Table> all = List.copyOf(tables);
    LogSettings log = logSettings(settings);
    return LoggedEngine.open(openBehindLog(directory, all, settings), directory, all, log);
  }
}
