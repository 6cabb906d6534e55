package io.cartwheel.resp.lua.compiler;

/** A local variable, from its declaration to the end of its block. */
final class Variable {
  final OperandName name;
  final int register;

  /** Whether an inner function uses it. Final once its block has been parsed. */
  boolean isCaptured;

  Variable(String name, int register) {
    this.name = new OperandName("local", name);
    this.register = register;
  }
}
