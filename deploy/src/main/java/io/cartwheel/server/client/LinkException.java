package io.cartwheel.server.client;

import java.io.IOException;
import java.net.UnknownHostException;
import java.util.Objects;

/** A connection could not be made, or has broken. The message names the server. */
public final class LinkException extends IOException {
  private static final long serialVersionUID = 1;

  LinkException(ServerUrl server, IOException cause) {
    super(
        "no answer from "
            + server
            + " ("
            + (cause instanceof UnknownHostException ? "unknown host" : cause.getMessage())
            + ")",
        cause);
  }

  /** The failure itself, whose message does not name the server. */
  IOException reason() {
    return (IOException) Objects.requireNonNull(getCause());
  }
}
