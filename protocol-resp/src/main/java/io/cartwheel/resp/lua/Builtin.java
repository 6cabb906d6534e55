package io.cartwheel.resp.lua;

import java.util.function.Function;

/** A function for scripts that is written in Java. Its body tells the meter what it uses. */
public final class Builtin extends LuaFunction {
  final Function<Passed, Varargs> body;

  public Builtin(Function<Passed, Varargs> body) {
    this.body = body;
  }
}
