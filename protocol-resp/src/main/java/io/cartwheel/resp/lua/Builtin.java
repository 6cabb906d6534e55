package io.cartwheel.resp.lua;

import java.util.function.Function;

/** A function for scripts that is written in Java. Its body tells the meter what it uses. */
public final class Builtin extends LuaFunction {
  final Function<Passed, Varargs> body;

  final Varargs captured;

  /**
   * @param captured the values that the body refers to, for the script's memory to include them
   */
  public Builtin(Function<Passed, Varargs> body, LuaValue... captured) {
    this.body = body;
    this.captured = Varargs.of(captured);
  }
}
