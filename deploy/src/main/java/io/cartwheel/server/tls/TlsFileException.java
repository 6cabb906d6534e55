package io.cartwheel.server.tls;

import java.io.IOException;

/** A certificate or key cannot be used. The message is one line for the user. */
public final class TlsFileException extends IOException {
  private static final long serialVersionUID = 1;

  public TlsFileException(String message) {
    super(message);
  }
}
