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
}
