package io.cartwheel.storage.mvstore;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.GuardedStore;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.log.LogSettings;
import io.cartwheel.storage.log.LoggedProvider;
import io.cartwheel.storage.salvage.CopySalvage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.h2.mvstore.MVStoreException;

/**
 * Opens MVStores, with the settings of {@link MvStoreSettings}. There is always a log in front:
 * MVStore writes whole pages, and is only good at many rows at once.
 */
public final class MvStoreProvider extends LoggedProvider {
  static final String NAME = "mvstore";

  /** What version 1 says: a {@link StoreFile}, and a log beside it. */
  private static final int FORMAT_VERSION = 1;

  public MvStoreProvider() {
    super(NAME);
  }

  @Override
  public int spiVersion() {
    return SPI_VERSION;
  }

  @Override
  protected LogSettings logSettings(Map<String, String> settings) {
    return MvStoreSettings.of(settings).log();
  }

  @Override
  public BackingStore openBehindLog(
      Path directory, List<Table> tables, Map<String, String> settings) {
    MvStoreSettings checked = MvStoreSettings.of(settings);
    GuardedStore.Opener opener = (path, data, all) -> StoreFile.open(path, data, all, checked);
    return GuardedStore.open(
        new GuardedStore.Kind(NAME, FORMAT_VERSION, MVStoreException.class, opener),
        directory,
        List.copyOf(tables));
  }

  @Override
  public Salvage salvage(
      Path directory, List<Table> tables, Map<String, String> settings, Salvage.Mode mode) {
    return CopySalvage.of(directory, tables, path -> openBehindLog(path, tables, settings));
  }
}
