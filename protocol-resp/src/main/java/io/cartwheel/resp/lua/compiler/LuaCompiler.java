package io.cartwheel.resp.lua.compiler;

/** Takes a source through all the passes. */
public final class LuaCompiler {
  private LuaCompiler() {}

  /**
   * The main function of a chunk.
   *
   * @param depth how many levels of nesting the caller has on the thread's stack already
   * @throws SyntaxError if it is no Lua
   */
  public static Prototype compile(String source, int depth) {
    return StatementCompiler.compile(new Parser(new Lexer(source, depth)).chunk(), 2 * depth);
  }
}
