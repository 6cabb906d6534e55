package io.cartwheel.resp.lua.compiler;

import io.cartwheel.resp.lua.compiler.Expression.Binary;
import io.cartwheel.resp.lua.compiler.Expression.Chain;
import io.cartwheel.resp.lua.compiler.Expression.Local;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.IntConsumer;

/** Emits the instructions of one function. Between statements the registers hold only variables. */
final class StatementCompiler {
  /**
   * @param outside how many variables outlive an iteration
   */
  private record Loop(int outside, List<Integer> exits) {}

  private final Assembler out;
  private final ExpressionCompiler expressions;
  private final List<Variable> variables = new ArrayList<>();
  private final Deque<Loop> loops = new ArrayDeque<>();

  private StatementCompiler(int depth) {
    out = new Assembler(depth);
    expressions = new ExpressionCompiler(out);
  }

  static Prototype compile(Expression.Function function, int depth) {
    StatementCompiler compiler = new StatementCompiler(depth);
    compiler.declare(function.parameters());
    compiler.statements(function.body());
    compiler.out.emit(Opcode.RETURN, 0, 0, 0);
    return compiler.out.finish(function);
  }

  private void declare(List<Variable> declared) {
    variables.addAll(declared);
    out.setTop(variables.size());
  }

  /** Each iteration and each block has fresh variables, so closures must let go of these. */
  private void close(int outside) {
    if (variables.subList(outside, variables.size()).stream().anyMatch(v -> v.isCaptured)) {
      out.emit(Opcode.CLOSE, outside, 0, 0);
    }
  }

  private void endScope(int outside) {
    close(outside);
    variables.subList(outside, variables.size()).clear();
    out.setTop(outside);
  }

  private void block(List<Statement> body) {
    int outside = variables.size();
    statements(body);
    endScope(outside);
  }

  private void statements(List<Statement> body) {
    for (Statement statement : body) {
      statement(statement);
      out.setTop(variables.size());
    }
  }

  private void statement(Statement statement) {
    switch (statement) {
      case Statement.Declaration declaration -> {
        expressions.pushExactly(declaration.values(), declaration.variables().size());
        declare(declaration.variables());
      }
      case Statement.Assignment assignment -> assignment(assignment);
      case Statement.Call call -> expressions.pushResults(call.call(), 0);
      case Statement.Block block -> block(block.body());
      case Statement.If conditional -> conditional(conditional);
      case Statement.While loop -> whileLoop(loop);
      case Statement.Repeat loop -> repeatLoop(loop);
      case Statement.For loop -> {
        forLoop(loop);
      }
      case Statement.Return result -> {
        returning(result.values());
      }
      case Statement.Break _ -> {
        close(loops.element().outside);
        loops.element().exits.add(out.emit(Opcode.JUMP, 0, 0, 0));
      }
    }
  }

  /** Evaluates tables and keys, then values, and assigns from right to left, as Lua does. */
  private void assignment(Statement.Assignment assignment) {
    List<Expression> targets = assignment.targets();
    List<Expression> values = assignment.values();
    boolean isSingle = targets.size() == 1 && values.size() == 1;
    if (isSingle && targets.get(0) instanceof Local local) {
      expressions.store(values.get(0), local.variable().register);
      return;
    }
    List<IntConsumer> stores = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      stores.add(storeTo(targets.get(i), targets.subList(i + 1, targets.size())));
    }
    int first = isSingle ? expressions.operand(values.get(0)) : out.top();
    if (!isSingle) {
      expressions.pushExactly(values, targets.size());
    }
    out.at(assignment.line());
    for (int i = targets.size() - 1; i >= 0; i--) {
      stores.get(i).accept(first + i);
    }
  }

  /** Evaluates a target's table and key; the result emits the store of an operand. */
  private IntConsumer storeTo(Expression target, List<Expression> assignedEarlier) {
    return switch (target) {
      case Local local -> value -> out.move(local.variable().register, value);
      case Expression.Upvalue upvalue ->
          value -> out.emit(Opcode.SET_UPVALUE, 0, upvalue.index(), value);
      case Chain chain -> {
        Expression owner = chain.withoutLast();
        int table = stableOperand(owner, assignedEarlier);
        int key = stableOperand(((Binary) chain.last()).right(), assignedEarlier);
        yield value -> out.emit(Opcode.SET_FIELD, table, key, value, owner.name());
      }
      case Expression.Global global ->
          value -> out.emit(Opcode.SET_GLOBAL, 0, out.constant(global.name().text()), value);
      case Expression.Constant _,
          Expression.Vararg _,
          Expression.Parenthesized _,
          Expression.Unary _,
          Expression.Concatenation _,
          Expression.Logical _,
          Expression.Table _,
          Expression.Function _ ->
          throw new IllegalArgumentException("the parser allows no assignment to " + target);
    };
  }

  /** In {@code t[i], i = 1, 2} the key is the old {@code i}. */
  private int stableOperand(Expression expression, List<Expression> assignedEarlier) {
    return ExpressionParser.unwrapped(expression) instanceof Local local
            && assignedEarlier.contains(local)
        ? expressions.push(local)
        : expressions.operand(expression);
  }

  private void conditional(Statement.If conditional) {
    List<Statement.Branch> branches = conditional.branches();
    List<Integer> done = new ArrayList<>();
    for (int i = 0; i < branches.size(); i++) {
      List<Integer> skips = new ArrayList<>();
      expressions.jumpIf(branches.get(i).condition(), false, skips);
      block(branches.get(i).body());
      if (i < branches.size() - 1 || !conditional.otherwise().isEmpty()) {
        done.add(out.emit(Opcode.JUMP, 0, 0, 0));
      }
      out.patchHere(skips);
    }
    block(conditional.otherwise());
    out.patchHere(done);
  }

  private void whileLoop(Statement.While loop) {
    int start = out.position();
    expressions.jumpIf(loop.condition(), false, beginLoop().exits);
    block(loop.body());
    out.emit(Opcode.JUMP, 0, 0, start);
    endLoop();
  }

  private void repeatLoop(Statement.Repeat loop) {
    int start = out.position();
    int outside = beginLoop().outside;
    statements(loop.body());
    int condition = expressions.push(loop.condition());
    endScope(outside);
    out.emit(Opcode.JUMP_UNLESS, condition, 0, start);
    endLoop();
  }

  private void forLoop(Statement.For loop) {
    int control = variables.size();
    statement(loop.control());
    int outside = beginLoop().outside;
    int entry =
        out.at(loop.line())
            .emit(loop.isNumeric() ? Opcode.FOR_PREPARE : Opcode.JUMP, control, 0, 0);
    declare(loop.variables());
    statements(loop.body());
    endScope(outside);
    out.patchHere(List.of(entry));
    Opcode next = loop.isNumeric() ? Opcode.FOR_NEXT : Opcode.ITERATE;
    out.at(loop.line()).emit(next, control, loop.variables().size(), entry + 1);
    endLoop();
    endScope(control);
  }

  private Loop beginLoop() {
    loops.push(new Loop(variables.size(), new ArrayList<>()));
    return loops.element();
  }

  private void endLoop() {
    out.patchHere(loops.pop().exits);
  }

  private void returning(List<Expression> values) {
    int first = out.top();
    if (values.size() == 1 && values.get(0) instanceof Chain call && call.isMultiple()) {
      expressions.call(call, Opcode.TAIL_CALL, Instruction.ALL);
      out.emit(Opcode.RETURN, first, Instruction.ALL, 0);
    } else if (values.size() == 1 && values.get(0) instanceof Local local) {
      out.emit(Opcode.RETURN, local.variable().register, 1, 0);
    } else {
      out.emit(Opcode.RETURN, first, expressions.pushAll(values), 0);
    }
  }
}
