package io.cartwheel.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Watches the engines of a provider that somebody else has made; see {@link ForeignStore}. */
record ForeignProvider(StorageEngineProvider provider) implements StorageEngineProvider {
  @Override
  public int spiVersion() {
    return provider.spiVersion();
  }

  @Override
  public String name() {
    return provider.name();
  }

  @Override
  public boolean isDurable() {
    return provider.isDurable();
  }

  @Override
  public boolean isDamage(Throwable failure) {
    return provider.isDamage(failure);
  }

  @Override
  public Salvage salvage(
      Path directory, List<Table> tables, Map<String, String> settings, Salvage.Mode mode) {
    return provider.salvage(directory, tables, settings, mode);
  }

  @Override
  public StorageEngine open(Path directory, List<Table> tables, Map<String, String> settings) {
    return new ForeignEngine(name(), provider.open(directory, tables, settings));
  }

  @Override
  public @Nullable StorageEngine openUnconverted(
      Path directory, List<Table> tables, Map<String, String> settings) {
    StorageEngine engine = provider.openUnconverted(directory, tables, settings);
    return engine == null ? null : new ForeignEngine(name(), engine);
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    provider.checkSettings(settings);
  }

  @Override
  public BackingStore openBehindLog(
      Path directory, List<Table> tables, Map<String, String> settings) {
    return new ForeignStore(name(), provider.openBehindLog(directory, tables, settings));
  }
}
