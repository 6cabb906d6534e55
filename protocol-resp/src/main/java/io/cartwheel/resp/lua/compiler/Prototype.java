package io.cartwheel.resp.lua.compiler;

import java.util.List;

/**
 * A compiled function.
 *
 * @param constants each a Double, a String, a Boolean or {@link #NIL}
 * @param upvalues where each comes from: a register of the enclosing function, or, if negative, its
 *     upvalue {@code ~x}
 * @param needsArgTable whether the register after the parameters gets Lua 5.1's table {@code arg}
 */
public record Prototype(
    List<Instruction> code,
    List<Object> constants,
    List<Prototype> functions,
    int[] upvalues,
    int registers,
    int parameters,
    boolean isVararg,
    boolean needsArgTable) {

  public static final Object NIL = new Object();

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
