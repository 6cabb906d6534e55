package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.GuardedStore;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.log.LogSettings;
import io.cartwheel.storage.log.LoggedProvider;
import io.cartwheel.storage.salvage.CopySalvage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Opens relational databases behind the log, with the settings of {@link JdbcSettings}. A write
 * waits for the log on this machine, and never for the database.
 */
public final class JdbcProvider extends LoggedProvider {
  static final String NAME = "jdbc";

  /** What version 1 says: {@link Opening}, and a log beside it. */
  private static final int FORMAT_VERSION = 1;

  public JdbcProvider() {
    super(NAME);
  }

  @Override
  public int spiVersion() {
    return SPI_VERSION;
  }

  @Override
  protected LogSettings logSettings(Map<String, String> settings) {
    return JdbcSettings.of(settings).log();
  }

  /** A copy is always a file, which an opening with a server's url takes there. */
  @Override
  public BackingStore openBehindLog(
      Path directory, List<Table> tables, Map<String, String> settings) {
    JdbcSettings checked = JdbcSettings.of(settings);
    GuardedStore.Opener opener = (path, data, all) -> Opening.open(path, data, all, checked);
    GuardedStore.Opener copies =
        (path, data, all) -> Opening.open(path, data, all, checked.ofFile());
    return GuardedStore.open(
        new GuardedStore.Kind(NAME, FORMAT_VERSION, DatabaseFailure.class, opener, copies),
        directory,
        List.copyOf(tables));
  }

  @Override
  public Salvage salvage(
      Path directory, List<Table> tables, Map<String, String> settings, Salvage.Mode mode) {
    if (!JdbcSettings.of(settings).isFile()) {
      throw new StorageException("the rows are on a database server; repair it with its own tools");
    }
    return CopySalvage.of(directory, tables, path -> openBehindLog(path, tables, settings));
  }
}
