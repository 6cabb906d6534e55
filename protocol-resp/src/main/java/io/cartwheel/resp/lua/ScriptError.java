package io.cartwheel.resp.lua;

/** A Lua error, which the script may catch. Cheap: it has no stack trace. */
public final class ScriptError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient LuaValue value;
  private final int line;

  ScriptError(LuaValue value, int line) {
    super(null, null, false, false);
    this.value = value;
    this.line = line;
  }

  /** What was raised; of any type. */
  public LuaValue value() {
    return value;
  }

  public int line() {
    return line;
  }
}
