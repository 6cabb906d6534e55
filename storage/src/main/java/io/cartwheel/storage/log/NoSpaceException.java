package io.cartwheel.storage.log;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A write to the log's files found the disk full. Unlike other failures it leaves no doubt about
 * what was written before, so the log stays usable.
 */
final class NoSpaceException extends IOException {
  private static final long serialVersionUID = 1L;

  NoSpaceException(@Nullable IOException cause) {
    super("No space left on device", cause);
  }
}
