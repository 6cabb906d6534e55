package io.cartwheel.resp.lua;

/** A function that is written in Lua, with the variables that it has captured. */
final class Closure extends LuaFunction {
  final Chunk chunk;
  final Upvalue[] upvalues;

  Closure(Chunk chunk, Upvalue... upvalues) {
    this.chunk = chunk;
    this.upvalues = upvalues;
  }
}
