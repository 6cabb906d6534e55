package io.cartwheel.resp.lua.compiler;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An expression of the syntax tree. A line is the one that an error in the operation names. */
sealed interface Expression {

  /** Whether it has any number of values when it ends a list. */
  default boolean isMultiple() {
    return false;
  }

  /** What an error message calls its value. */
  default OperandName name() {
    return OperandName.NONE;
  }

  record Constant(Object value) implements Expression {
    static final Constant NIL = new Constant(Prototype.NIL);

    boolean isTrue() {
      return value != Prototype.NIL && !value.equals(false);
    }
  }

  record Vararg() implements Expression {
    @Override
    public boolean isMultiple() {
      return true;
    }
  }

  record Local(Variable variable) implements Expression {
    @Override
    public OperandName name() {
      return variable.name;
    }
  }

  record Upvalue(int index, OperandName name) implements Expression {}

  record Global(OperandName name, int line) implements Expression {}

  /** Has one value, and cannot be assigned to. */
  record Parenthesized(Expression inner) implements Expression {
    @Override
    public OperandName name() {
      return inner.name();
    }
  }

  record Unary(Opcode opcode, Expression operand, int line) implements Expression {}

  record Concatenation(List<Expression> operands, int line) implements Expression {}

  /** Operands joined by {@code and}, or by {@code or}. */
  record Logical(boolean isAnd, List<Expression> operands) implements Expression {}

  record Table(List<Field> fields) implements Expression {}

  /**
   * @param key none for an item of the list
   */
  record Field(@Nullable Expression key, Expression value, int line) {}

  /**
   * @param parameters with {@code arg} at the end, if it is a vararg function
   * @param upvalues as {@link Prototype#upvalues}
   */
  record Function(
      List<Variable> parameters,
      boolean isVararg,
      boolean needsArgTable,
      List<Statement> body,
      int[] upvalues)
      implements Expression {}

  /** A value and the operations on it from left to right, as in {@code a.b(c) * d + e}. */
  record Chain(Expression first, List<Step> steps) implements Expression {
    Step last() {
      return steps.get(steps.size() - 1);
    }

    Expression withoutLast() {
      return steps.size() == 1 ? first : new Chain(first, steps.subList(0, steps.size() - 1));
    }

    @Override
    public boolean isMultiple() {
      return last() instanceof Call;
    }

    @Override
    public OperandName name() {
      return last().resultName();
    }
  }

  sealed interface Step {
    default OperandName resultName() {
      return OperandName.NONE;
    }
  }

  /** A binary operator; indexing is one too. */
  record Binary(Opcode opcode, Expression right, int line) implements Step {
    @Override
    public OperandName resultName() {
      if (opcode != Opcode.GET_FIELD) {
        return OperandName.NONE;
      }
      return new OperandName(
          "field", right instanceof Constant key && key.value instanceof String text ? text : "?");
    }
  }

  record Call(@Nullable String method, List<Expression> arguments, int line) implements Step {}
}
