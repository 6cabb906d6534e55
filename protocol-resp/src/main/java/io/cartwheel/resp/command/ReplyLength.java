package io.cartwheel.resp.command;

import org.jspecify.annotations.NullMarked;

/** How long a command's reply can be, which decides whether back-pressure holds the command. */
@NullMarked
public enum ReplyLength {
  /** As long as stored data. This is the default, because it is safe for every command. */
  ANY,
  /** Not much longer than the command itself. */
  SHORT,
  /** Short, unless the command has the option GET after its key and value. */
  SHORT_WITHOUT_GET;

  private static final int FIRST_OPTION = 3;

  boolean mayBeLong(byte[][] argv) {
    for (int i = FIRST_OPTION; this == SHORT_WITHOUT_GET && i < argv.length; i++) {
      if (Args.equal(argv[i], "get", 0)) {
        return true;
      }
    }
    return this == ANY;
  }
}
