package io.cartwheel.storage.bdb;

import com.sleepycat.je.DatabaseException;
import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.GuardedStore;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.log.LogSettings;
import io.cartwheel.storage.log.LoggedProvider;
import io.cartwheel.storage.salvage.CopySalvage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Opens Berkeley DBs behind the log, with the settings of {@link BdbSettings}. Without that, each
 * write would be a transaction of its own.
 */
public final class BdbProvider extends LoggedProvider {
  static final String NAME = "bdb";

  /** What version 1 says: {@link BdbFiles}, and a log beside them. */
  private static final int FORMAT_VERSION = 1;

  public BdbProvider() {
    super(NAME);
  }

  @Override
  public int spiVersion() {
    return SPI_VERSION;
  }

  @Override
  protected LogSettings logSettings(Map<String, String> settings) {
    return BdbSettings.of(settings).log();
  }

  @Override
  public BackingStore openBehindLog(
      Path directory, List<Table> tables, Map<String, String> settings) {
    return open(directory, tables, settings, false);
  }

  private static BackingStore open(
      Path directory, List<Table> tables, Map<String, String> settings, boolean isSalvaged) {
    BdbSettings checked = BdbSettings.of(settings);
    GuardedStore.Opener opener =
        (path, data, all) -> BdbFiles.open(path, data, all, checked, isSalvaged);
    return GuardedStore.open(
        new GuardedStore.Kind(NAME, FORMAT_VERSION, DatabaseException.class, opener),
        directory,
        List.copyOf(tables));
  }

  @Override
  public Salvage salvage(
      Path directory, List<Table> tables, Map<String, String> settings, Salvage.Mode mode) {
    return CopySalvage.byKeys(
        directory,
        tables,
        path -> openBehindLog(path, tables, settings),
        path -> {
          deleteDamageMarker(path);
          return open(path, tables, settings, true);
        });
  }

  /** Berkeley DB writes this file when it meets damage, and does not open while it exists. */
  private static void deleteDamageMarker(Path directory) {
    try {
      Files.deleteIfExists(directory.resolve("data").resolve("7fffffff.jdb"));
    } catch (IOException e) {
      throw Salvage.failed(directory, e);
    }
  }
}
