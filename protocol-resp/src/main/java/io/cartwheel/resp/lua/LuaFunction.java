package io.cartwheel.resp.lua;

/** A Lua function: a {@link Builtin}, or a closure of compiled code. */
public abstract sealed class LuaFunction extends LuaValue permits Builtin, Closure {
  @Override
  public final String typeName() {
    return "function";
  }
}
