package io.cartwheel.resp.lua.compiler;

import static io.cartwheel.resp.lua.compiler.ExpressionParser.unwrapped;
import static io.cartwheel.resp.lua.compiler.Instruction.ALL;

import io.cartwheel.resp.lua.compiler.Expression.Binary;
import io.cartwheel.resp.lua.compiler.Expression.Call;
import io.cartwheel.resp.lua.compiler.Expression.Chain;
import io.cartwheel.resp.lua.compiler.Expression.Constant;
import io.cartwheel.resp.lua.compiler.Expression.Field;
import io.cartwheel.resp.lua.compiler.Expression.Local;
import io.cartwheel.resp.lua.compiler.Expression.Logical;
import io.cartwheel.resp.lua.compiler.Expression.Step;
import io.cartwheel.resp.lua.compiler.Expression.Unary;
import java.util.ArrayList;
import java.util.List;

/** Emits the instructions of expressions. */
record ExpressionCompiler(Assembler out) {
  /** A constructor stores its items in batches of this size; a key among them can tell. */
  private static final int ITEMS_PER_BATCH = 50;

  /**
   * Returns a constant, a variable's register, or a register that it has reserved. A variable is
   * not copied: as in Lua, {@code a + f()} adds the value that {@code f} has left in {@code a}.
   */
  int operand(Expression expression) {
    if (unwrapped(expression) instanceof Constant constant) {
      return out.constant(constant.value());
    }
    return unwrapped(expression) instanceof Local local
        ? local.variable().register
        : push(expression);
  }

  /** Reserves the next register for its first value. */
  int push(Expression expression) {
    int register = out.top();
    store(expression, register);
    out.reserve(1);
    return register;
  }

  /** Pushes all values of a list, and returns their count as {@link Opcode} encodes it. */
  int pushAll(List<Expression> list) {
    for (int i = 0; i < list.size(); i++) {
      if (i == list.size() - 1 && list.get(i).isMultiple()) {
        pushResults(list.get(i), ALL);
        return ~i;
      }
      push(list.get(i));
    }
    return list.size();
  }

  /** Pushes so many values of a list: fills up with nil, or drops the rest. */
  void pushExactly(List<Expression> list, int count) {
    int end = out.top() + count;
    for (int i = 0; i < list.size(); i++) {
      if (i == list.size() - 1 && list.get(i).isMultiple()) {
        pushResults(list.get(i), Math.max(0, count - i));
      } else {
        push(list.get(i));
      }
    }
    while (out.top() < end) {
      push(Constant.NIL);
    }
    out.setTop(end);
  }

  /** Pushes so many results of a call or of {@code ...}, or leaves {@code ALL} pending. */
  void pushResults(Expression multiple, int count) {
    int base = out.top();
    if (multiple instanceof Chain chain) {
      call(chain, Opcode.CALL, count);
    } else {
      out.emit(Opcode.VARARG, base, 0, count);
    }
    out.setTop(base + Math.max(0, count));
  }

  /**
   * Stores the first value in a register, which is the top one or a variable's. A variable is
   * written only by the last instruction, so the expression may read it. Leaves the top as it was.
   */
  void store(Expression wrapped, int target) {
    Expression expression = unwrapped(wrapped);
    int top = out.top();
    int depth = out.descend();
    switch (expression) {
      case Constant _, Local _ -> out.move(target, operand(expression));
      case Expression.Upvalue upvalue -> out.emit(Opcode.GET_UPVALUE, target, upvalue.index(), 0);
      case Expression.Global global ->
          out.at(global.line())
              .emit(Opcode.GET_GLOBAL, target, out.constant(global.name().text()), 0);
      case Expression.Function function ->
          out.emit(
              Opcode.CLOSURE, target, out.function(StatementCompiler.compile(function, depth)), 0);
      case Unary unary -> {
        int operand = operand(unary.operand());
        out.at(unary.line()).emit(unary.opcode(), target, operand, operand, unary.operand().name());
      }
      case Expression.Concatenation concatenation -> {
        List<Expression> operands = concatenation.operands();
        for (Expression operand : operands) {
          push(operand);
        }
        OperandName[] names = operands.stream().map(Expression::name).toArray(OperandName[]::new);
        out.at(concatenation.line()).emit(Opcode.CONCATENATE, target, top, operands.size(), names);
      }
      case Chain chain -> chain(chain, target);
      case Logical logical -> {
        logical(logical);
        out.move(target, top);
      }
      case Expression.Table table -> {
        table(table.fields());
        out.move(target, top);
      }
      case Expression.Vararg _, Expression.Parenthesized _ -> {
        pushResults(expression, 1);
        out.move(target, top);
      }
    }
    out.ascend();
    out.setTop(top);
  }

  private void chain(Chain chain, int target) {
    int base = out.top();
    int value = operand(chain.first());
    OperandName name = chain.first().name();
    for (Step step : chain.steps()) {
      if (step instanceof Binary binary) {
        int right = operand(binary.right());
        int result = step == chain.last() ? target : base;
        out.at(binary.line())
            .emit(binary.opcode(), result, value, right, name, binary.right().name());
        value = result;
      } else {
        out.setTop(base);
        call(value, name, (Call) step, Opcode.CALL, 1);
        value = base;
      }
      out.setTop(base + 1);
      name = step.resultName();
    }
    out.move(target, value);
  }

  /** Of a chain that ends in a call; the results begin at the top. */
  void call(Chain chain, Opcode opcode, int results) {
    int base = out.top();
    Expression callee = chain.withoutLast();
    int value = operand(callee);
    out.setTop(base);
    call(value, callee.name(), (Call) chain.last(), opcode, results);
  }

  private void call(int value, OperandName name, Call call, Opcode opcode, int results) {
    String method = call.method();
    int base = out.reserve(method == null ? 1 : 2);
    if (method == null) {
      out.move(base, value);
    } else {
      out.at(call.line()).emit(Opcode.GET_METHOD, base, value, out.constant(method), name);
    }
    int count = pushAll(call.arguments());
    if (method != null) {
      count += count < 0 ? -1 : 1;
    }
    out.at(call.line())
        .emit(
            opcode,
            base,
            count,
            results,
            method == null ? name : new OperandName("method", method));
  }

  private void logical(Logical logical) {
    int result = out.top();
    List<Expression> operands = logical.operands();
    List<Integer> decided = new ArrayList<>();
    for (Expression operand : operands.subList(0, operands.size() - 1)) {
      store(operand, result);
      decided.add(out.emit(logical.isAnd() ? Opcode.JUMP_UNLESS : Opcode.JUMP_IF, result, 0, 0));
    }
    push(operands.get(operands.size() - 1));
    out.patchHere(decided);
  }

  /** Emits jumps, yet to be patched, that are taken if the condition is as wanted. */
  void jumpIf(Expression wrapped, boolean wanted, List<Integer> jumps) {
    Expression condition = unwrapped(wrapped);
    if (condition instanceof Unary unary && unary.opcode() == Opcode.NOT) {
      jumpIf(unary.operand(), !wanted, jumps);
    } else if (condition instanceof Logical logical) {
      boolean deciding = !logical.isAnd();
      List<Expression> operands = logical.operands();
      List<Integer> skips = new ArrayList<>();
      for (Expression operand : operands.subList(0, operands.size() - 1)) {
        jumpIf(operand, deciding, deciding == wanted ? jumps : skips);
      }
      jumpIf(operands.get(operands.size() - 1), wanted, jumps);
      out.patchHere(skips);
    } else {
      int top = out.top();
      jumps.add(out.emit(wanted ? Opcode.JUMP_IF : Opcode.JUMP_UNLESS, operand(condition), 0, 0));
      out.setTop(top);
    }
  }

  private void table(List<Field> fields) {
    Field last = fields.isEmpty() ? null : fields.get(fields.size() - 1);
    boolean isOpen = last != null && last.key() == null && last.value().isMultiple();
    int keyed = (int) fields.stream().filter(field -> field.key() != null).count();
    int table = out.reserve(1);
    out.emit(
        Opcode.NEW_TABLE,
        table,
        roundedUp(fields.size() - keyed - (isOpen ? 1 : 0)),
        roundedUp(keyed));
    int stored = 0;
    int waiting = 0;
    for (Field field : fields) {
      if (waiting == ITEMS_PER_BATCH) {
        out.emit(Opcode.SET_LIST, table, waiting, stored);
        out.setTop(table + 1);
        stored += waiting;
        waiting = 0;
      }
      if (field.key() != null) {
        int key = operand(field.key());
        int value = operand(field.value());
        out.at(field.line()).emit(Opcode.SET_FIELD, table, key, value);
        out.setTop(table + 1 + waiting);
      } else if (isOpen && field == last) {
        pushResults(field.value(), ALL);
      } else {
        push(field.value());
        waiting++;
      }
    }
    if (waiting > 0 || isOpen) {
      out.emit(Opcode.SET_LIST, table, isOpen ? ~waiting : waiting, stored);
    }
  }

  /** To four significant bits, as Lua sizes a new table. The length of one with holes shows it. */
  private static int roundedUp(int size) {
    int unit = Math.max(1, Integer.highestOneBit(size) >> 3);
    return (size + unit - 1) / unit * unit;
  }
}
