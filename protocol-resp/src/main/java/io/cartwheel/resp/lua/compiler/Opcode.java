package io.cartwheel.resp.lua.compiler;

/**
 * What an {@link Instruction} does with its fields a, b and c.
 *
 * <p>{@code R[x]} is a register. {@code V[x]} is a register, or the constant {@code ~x} if x is
 * negative. {@code L[x, n]} is a list of n registers from x on; if n is negative, of {@code ~n}
 * registers and then the pending values, which the instruction before has left.
 */
public enum Opcode {
  /** {@code R[a] = V[b]} */
  MOVE,
  /** {@code R[a] = upvalues[b]} */
  GET_UPVALUE,
  /** {@code upvalues[b] = V[c]} */
  SET_UPVALUE,
  /** {@code R[a] = globals[V[b]]} */
  GET_GLOBAL,
  /** {@code globals[V[b]] = V[c]} */
  SET_GLOBAL,
  /** {@code R[a] = V[b][V[c]]} */
  GET_FIELD,
  /** {@code V[a][V[b]] = V[c]} */
  SET_FIELD,
  /** {@code R[a], R[a + 1] = V[b][V[c]], V[b]} */
  GET_METHOD,
  /** {@code R[a]} is a new table with room for b items and c other fields. */
  NEW_TABLE,
  /** Stores {@code L[a + 1, b]} in the table {@code R[a]}, after its first c items. */
  SET_LIST,
  /** {@code R[a] = V[b] + V[c]}; the other binary operators are alike. */
  ADD,
  SUBTRACT,
  MULTIPLY,
  DIVIDE,
  MODULO,
  POWER,
  EQUAL,
  NOT_EQUAL,
  LESS,
  LESS_OR_EQUAL,
  GREATER,
  GREATER_OR_EQUAL,
  /** {@code R[a] = -V[b]}; the other unary operators are alike. */
  NEGATE,
  NOT,
  LENGTH,
  /** {@code R[a]} is the concatenation of {@code L[b, c]}. */
  CONCATENATE,
  /** Goes to instruction c. */
  JUMP,
  /** Goes to instruction c if {@code V[a]} is true. */
  JUMP_IF,
  /** Goes to instruction c if {@code V[a]} is nil or false. */
  JUMP_UNLESS,
  /** {@code L[a, c] = R[a](L[a + 1, b])} */
  CALL,
  /** As {@link #CALL}, but a function written in Lua takes the place of its caller. */
  TAIL_CALL,
  /** Returns {@code L[a, b]}. */
  RETURN,
  /** {@code L[a, c] = ...} */
  VARARG,
  /** Checks the counter, limit and step in {@code L[a, 3]}, steps back, and goes to c. */
  FOR_PREPARE,
  /** Steps the counter; within the limit, copies it to {@code R[a + 3]} and goes to c. */
  FOR_NEXT,
  /** {@code L[a + 3, b] = R[a](R[a + 1], R[a + 2])}; goes to c unless the first is nil. */
  ITERATE,
  /** {@code R[a]} is a closure of the inner function b. */
  CLOSURE,
  /** The variables from {@code R[a]} on go out of scope: their upvalues take over their values. */
  CLOSE
}
