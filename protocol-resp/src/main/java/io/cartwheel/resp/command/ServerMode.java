package io.cartwheel.resp.command;

import java.util.Locale;

/** Which kind of Redis server a port presents to clients that ask. */
public enum ServerMode {
  CLUSTER,
  STANDALONE,
  SENTINEL;

  /** As HELLO and INFO spell it. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
