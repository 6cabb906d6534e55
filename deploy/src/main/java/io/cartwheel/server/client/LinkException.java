package io.cartwheel.server.client;

import io.cartwheel.cluster.transport.tls.TlsErrors;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.Objects;
import javax.net.ssl.SSLException;

/** A connection could not be made, or has broken. The message names the server. */
public final class LinkException extends IOException {
  private static final long serialVersionUID = 1;

  LinkException(ServerUrl server, IOException cause) {
    super("no answer from " + server + " (" + describe(cause) + ")", cause);
  }

  /** A failure of a connection in a few words. */
  public static String describe(IOException cause) {
    if (cause instanceof SSLException) {
      return TlsErrors.describe(cause);
    }
    return cause instanceof UnknownHostException
        ? "unknown host"
        : String.valueOf(cause.getMessage());
  }

  /** The failure itself, whose message does not name the server. */
  public IOException reason() {
    return (IOException) Objects.requireNonNull(getCause());
  }
}
