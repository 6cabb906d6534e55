package io.cartwheel.resp.lua.compiler;

import java.util.List;

/** A statement of the syntax tree. A line is the one that an error in the statement names. */
sealed interface Statement {
  record Declaration(List<Variable> variables, List<Expression> values) implements Statement {}

  record Assignment(List<Expression> targets, List<Expression> values, int line)
      implements Statement {}

  record Call(Expression call) implements Statement {}

  record Block(List<Statement> body) implements Statement {}

  record If(List<Branch> branches, List<Statement> otherwise) implements Statement {}

  record Branch(Expression condition, List<Statement> body) {}

  record While(Expression condition, List<Statement> body) implements Statement {}

  record Repeat(List<Statement> body, Expression condition) implements Statement {}

  /**
   * Either kind of {@code for}.
   *
   * @param control the three hidden variables of the loop
   */
  record For(
      boolean isNumeric,
      Declaration control,
      List<Variable> variables,
      List<Statement> body,
      int line)
      implements Statement {}

  record Return(List<Expression> values) implements Statement {}

  record Break() implements Statement {}
}
