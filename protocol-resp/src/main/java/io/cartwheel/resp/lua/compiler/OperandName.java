package io.cartwheel.resp.lua.compiler;

/**
 * What an error message calls an operand.
 *
 * @param kind local, upvalue, global, field or method
 */
public record OperandName(String kind, String text) {
  public static final OperandName NONE = new OperandName("", "?");

  public boolean isMethod() {
    return kind.equals("method");
  }
}
