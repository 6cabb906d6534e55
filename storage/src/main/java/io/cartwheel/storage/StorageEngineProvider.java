package io.cartwheel.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Opens engines of one kind; found by {@link java.util.ServiceLoader}. */
public interface StorageEngineProvider {
  /** Counts the changes of this package that engines have to follow. */
  int SPI_VERSION = 1;

  /**
   * The {@link #SPI_VERSION} that the engine was compiled with: return just that. The compiler puts
   * the number there, so an engine in an old jar gives the old one away.
   */
  int spiVersion();

  /** The value of the setting {@code storage.engine} that selects this kind. */
  String name();

  /**
   * Opens or creates the engine in {@code directory} (created with mode 0700 when absent) with
   * exactly these tables.
   *
   * @param settings the settings below {@code storage.<name>.}; an unknown name or a bad value is
   *     refused
   * @throws StorageException naming the directory, when it is corrupt, was written by something
   *     else or by a later format, or is open in another process
   */
  StorageEngine open(Path directory, List<Table> tables, Map<String, String> settings);

  /**
   * Opens a directory that {@link #open} would convert, with the format and the tables that it has.
   * As long as the caller only reads, the release that wrote the directory can still open it.
   *
   * @return null if there is nothing to convert, or the engine does not support this
   */
  default @Nullable StorageEngine openUnconverted(
      Path directory, List<Table> tables, Map<String, String> settings) {
    return null;
  }

  /**
   * Refuses the settings that {@link #open} would refuse, without touching any data.
   *
   * @throws StorageException naming the setting
   */
  default void checkSettings(Map<String, String> settings) {}

  /**
   * Whether a failure of this engine, or one of its causes, tells of damaged files. The node then
   * tries a {@link #salvage} by itself. False by default.
   */
  default boolean isDamage(Throwable failure) {
    return false;
  }

  /**
   * Checks all files of a closed engine, and copies what is readable if any is damaged. The
   * directory stays locked until the result is closed.
   *
   * @throws StorageException if that is impossible, as it is by default; nothing has changed then
   */
  default Salvage salvage(
      Path directory, List<Table> tables, Map<String, String> settings, Salvage.Mode mode) {
    throw new StorageException("the storage engine '" + name() + "' cannot be salvaged");
  }

  /** Whether anything is there again after a close. */
  default boolean isDurable() {
    return true;
  }

  /**
   * As {@link #open}, for somebody who keeps a log in front, and everything in it until {@link
   * BackingStore#load} has returned: the engine needs none of its own.
   */
  default BackingStore openBehindLog(
      Path directory, List<Table> tables, Map<String, String> settings) {
    return open(directory, tables, settings);
  }
}
