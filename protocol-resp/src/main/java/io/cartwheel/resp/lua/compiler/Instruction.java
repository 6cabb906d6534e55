package io.cartwheel.resp.lua.compiler;

import java.util.List;

/**
 * One step of a function; {@link Opcode} explains the fields.
 *
 * @param operandNames for error messages, in the order of the source
 */
public record Instruction(
    Opcode opcode, int a, int b, int c, int line, List<OperandName> operandNames) {
  /** As a count of results: all of them, left as pending values. */
  public static final int ALL = ~0;

  public OperandName operandName(int index) {
    return index < operandNames.size() ? operandNames.get(index) : OperandName.NONE;
  }
}
