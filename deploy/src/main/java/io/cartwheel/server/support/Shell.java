package io.cartwheel.server.support;

import org.jspecify.annotations.NullMarked;

/** Quotes text for commands that a user will paste into a POSIX shell. */
@NullMarked
public final class Shell {
  private Shell() {}

  /** The text as one word, which the shell does not expand. */
  public static String quote(String text) {
    return text.matches("[\\w./+:=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
