package io.cartwheel.server.backup;

import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.migration.report.FailureText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;

/** Tells a damaged backup from one that cannot be examined, which is no reason to give it up. */
final class Damage {
  private Damage() {}

  /**
   * Describes the failure to read a file.
   *
   * @throws IOException that failure, if it lies with this release, the user's rights or the store
   */
  static String describe(IOException failure) throws IOException {
    if (failure instanceof Manifest.LaterReleaseException
        || failure instanceof AccessDeniedException
        || failure instanceof InterruptedIOException
        || failure instanceof ClosedByInterruptException
        || failure instanceof Store.UnavailableException) {
      throw failure;
    }
    return FailureText.of(failure);
  }
}
