package io.cartwheel.server;

import io.cartwheel.server.support.UserError;
import java.util.function.Supplier;

/**
 * Whether a restart would keep a {@code cluster.secret} that CONFIG SET has changed. Thread-safe.
 */
final class SavedSecret {
  /** With CONFIG SET, the operator's word for a source that the process cannot read again. */
  static final String CONFIRMATION = "cluster.secret-saved";

  private final Supplier<String> atNextStart;
  private String current;
  private boolean isChanged;
  private volatile boolean isUnsaved;

  /**
   * @param atNextStart reads the secret from the file, the environment and the options again
   */
  SavedSecret(String atStart, Supplier<String> atNextStart) {
    this.current = atStart;
    this.atNextStart = atNextStart;
  }

  /** Does not block. */
  boolean isUnsaved() {
    return isUnsaved;
  }

  synchronized void onAdopted(String secret) {
    isChanged |= !secret.equals(current);
    current = secret;
    refresh();
  }

  synchronized void confirm() {
    isChanged = false;
    refresh();
  }

  /** Once the secret is saved, a file that differs prepares the next rotation, and is no fault. */
  synchronized void refresh() {
    try {
      isChanged = isChanged && !atNextStart.get().equals(current);
    } catch (UserError unreadable) {
      // A broken file has saved nothing.
    }
    isUnsaved = isChanged;
  }
}
