package io.cartwheel.resp.lua.compiler;

/** The source is no Lua. The message begins with the line: {@code 2: unexpected symbol ...}. */
public final class SyntaxError extends RuntimeException {
  private static final long serialVersionUID = 1;

  SyntaxError(int line, String reason) {
    super(line + ": " + reason, null, false, false);
  }
}
