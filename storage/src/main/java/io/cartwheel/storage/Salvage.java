package io.cartwheel.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A copy of all that is readable in a damaged data directory, ready to take the place of the
 * engine's files. Until {@link #commit}, these are unchanged. The write log is no part of the copy:
 * the next opening replays it as usual.
 */
public final class Salvage implements AutoCloseable {
  /** What becomes of the keys in a range that cannot be read. */
  public enum Mode {
    /** They are removed, because other files can hold older versions of them. */
    DISTRUST,
    /** The versions in other files stay, although they may have been overwritten or deleted. */
    KEEP_OLDER
  }

  private final Path directory;
  private final Damage damage;
  private final @Nullable BackingStore copy;
  private final Runnable unlock;

  /**
   * @param copy open in the data directory that {@link SalvageFiles#stage} has named; null if
   *     nothing is damaged
   * @param unlock releases the damaged directory
   */
  public Salvage(Path directory, Damage damage, @Nullable BackingStore copy, Runnable unlock) {
    this.directory = directory;
    this.damage = damage;
    this.copy = copy;
    this.unlock = unlock;
  }

  public Damage damage() {
    return damage;
  }

  /**
   * Only if something is damaged. The caller can record the losses in it, so that it is never
   * opened without word of them.
   */
  public BackingStore copy() {
    return Objects.requireNonNull(copy);
  }

  /**
   * Has the next opening of the directory use the copy, and set the damaged files {@linkplain
   * SalvageFiles#setAside aside}.
   */
  public void commit() {
    copy().close();
    try {
      SalvageFiles.commit(directory);
    } catch (IOException e) {
      throw failed(directory, e);
    }
  }

  /** Of a salvage that has ended before its commit. */
  public static StorageException failed(Path directory, Exception cause) {
    return new StorageException("salvaging " + directory + " failed: " + cause.getMessage(), cause);
  }

  /** Deletes a copy that was not committed, and releases the directory. */
  @Override
  public void close() {
    try {
      if (copy != null) {
        copy.close();
      }
    } finally {
      SalvageFiles.discardStage(directory);
      unlock.run();
    }
  }
}
