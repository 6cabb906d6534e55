package io.cartwheel.storage;

import java.nio.file.Path;

/**
 * An open store has lost writes, and is unusable. Its next opening reports the {@link Rollback}.
 */
public final class RolledBackException extends StorageException {
  private static final long serialVersionUID = 1L;

  public RolledBackException(Path directory) {
    super(
        "the database of "
            + directory
            + " has lost committed changes, as in a failover to a lagging standby");
  }
}
