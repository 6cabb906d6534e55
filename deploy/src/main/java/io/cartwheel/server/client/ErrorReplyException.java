package io.cartwheel.server.client;

import java.io.IOException;
import java.util.Set;

/** A server has answered with an error. The connection is still usable. */
public final class ErrorReplyException extends IOException {
  private static final long serialVersionUID = 1;

  /** The same command may succeed a moment later. */
  private static final Set<String> TRANSIENT =
      Set.of(
          "NOQUORUM", "BUSY", "TRYAGAIN", "LOADING", "CLUSTERDOWN", "MASTERDOWN", "NOMASTERLINK");

  /** Commands on other keys would fail as well. */
  private static final Set<String> GENERAL =
      Set.of("NOAUTH", "WRONGPASS", "DENIED", "OOM", "READONLY", "MISCONF", "NOREPLICAS");

  private final String text;

  public ErrorReplyException(String text) {
    super(text);
    this.text = text;
  }

  public String text() {
    return text;
  }

  /** Without the arguments that the error for an unknown command quotes: they are users' data. */
  public String withoutArguments() {
    return text.split(", with args", 2)[0];
  }

  /** The first word, such as {@code WRONGTYPE}. */
  public String code() {
    return text.split(" ", 2)[0];
  }

  /** Whether the key is at another master of a Redis Cluster. */
  public boolean isRedirection() {
    return code().equals("MOVED") || code().equals("ASK");
  }

  public boolean isTransient() {
    return TRANSIENT.contains(code());
  }

  /** Whether the error is about the command's key alone, so that work on others can go on. */
  public boolean concernsOneKey() {
    return !isTransient() && !isRedirection() && !GENERAL.contains(code());
  }
}
