package io.cartwheel.resp.lua.compiler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The code, constants and registers of the function that is being compiled. */
final class Assembler {
  /** Four times Lua's, since expressions take more temporary registers here. */
  private static final int MAX_REGISTERS = 1_000;

  /** Operators of several precedences make the tree deeper than the source's nesting. */
  private static final int MAX_DEPTH = 2 * Lexer.MAX_DEPTH;

  private final List<Instruction> code = new ArrayList<>();
  private final List<Object> constants = new ArrayList<>();
  private final Map<Object, Integer> constantIndexes = new HashMap<>();
  private final List<Prototype> functions = new ArrayList<>();

  /**
   * Most instructions repeat the names of another. Keys are strings: their collisions are cheap.
   */
  private final Map<String, List<OperandName>> sharedNames = new HashMap<>();

  private int line = 1;
  private int top;

  private int registers;
  private int depth;

  /**
   * @param depth of the expression that the function is
   */
  Assembler(int depth) {
    this.depth = depth;
  }

  /** An expression begins. Returns its depth. */
  int descend() {
    requireSimple(++depth <= MAX_DEPTH);
    return depth;
  }

  void ascend() {
    depth--;
  }

  private void requireSimple(boolean isWithinBounds) {
    if (!isWithinBounds) {
      throw new SyntaxError(line, "function or expression too complex");
    }
  }

  /** The first register that is not in use. Registers are reserved and released as a stack. */
  int top() {
    return top;
  }

  /** Returns the first. */
  int reserve(int count) {
    setTop(top + count);
    return top - count;
  }

  void setTop(int register) {
    requireSimple(register <= MAX_REGISTERS);
    top = register;
    registers = Math.max(registers, top);
  }

  /** Returns the operand that stands for it. */
  int constant(Object value) {
    return ~constantIndexes.computeIfAbsent(
        value,
        _ -> {
          constants.add(value);
          return constants.size() - 1;
        });
  }

  int function(Prototype function) {
    functions.add(function);
    return functions.size() - 1;
  }

  /** Sets the line of the instructions that follow. */
  Assembler at(int sourceLine) {
    line = sourceLine;
    return this;
  }

  /** Returns its position. */
  int emit(Opcode opcode, int a, int b, int c, OperandName... operandNames) {
    code.add(
        new Instruction(
            opcode, a, b, c, line, operandNames.length == 0 ? List.of() : shared(operandNames)));
    return code.size() - 1;
  }

  private List<OperandName> shared(OperandName[] names) {
    StringBuilder key = new StringBuilder();
    for (OperandName name : names) {
      key.append(name.kind()).append(name.text().length()).append(' ').append(name.text());
    }
    return sharedNames.computeIfAbsent(key.toString(), _ -> List.of(names));
  }

  void move(int target, int operand) {
    if (target != operand) {
      emit(Opcode.MOVE, target, operand, 0);
    }
  }

  /** Of the next instruction. */
  int position() {
    return code.size();
  }

  /** Gives jumps that were emitted earlier their destination. */
  void patch(List<Integer> jumps, int destination) {
    for (int position : jumps) {
      Instruction jump = code.get(position);
      code.set(
          position,
          new Instruction(jump.opcode(), jump.a(), jump.b(), destination, jump.line(), List.of()));
    }
  }

  void patchHere(List<Integer> jumps) {
    patch(jumps, position());
  }

  Prototype finish(Expression.Function source) {
    return new Prototype(
        code,
        constants,
        functions,
        source.upvalues(),
        registers,
        source.parameters().size() - (source.isVararg() ? 1 : 0),
        source.isVararg(),
        source.needsArgTable());
  }
}
