package io.cartwheel.resp.lua.compiler;

/**
 * What an error message calls an operand.
 *
 * @param kind local, upvalue, global, field or method
 */
public record Name(String kind, String text) {
  public static final Name NONE = new Name("", "?");

  public boolean isMethod() {
    return kind.equals("method");
  }
}
