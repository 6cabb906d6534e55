package io.cartwheel.server.backup;

import java.io.IOException;

/** The cluster cannot be backed up at this moment; the message says why. */
final class RetryException extends IOException {
  private static final long serialVersionUID = 1;

  RetryException(String message) {
    super(message);
  }
}
