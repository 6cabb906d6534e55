package io.cartwheel.resp.lua.compiler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The variables of the function that is being parsed, and what it uses of enclosing functions. */
final class Scope {
  private static final int MAX_LOCALS = 200;
  private static final int MAX_UPVALUES = 255;

  /** What a name means, and what it meant before that declaration. */
  private record Binding(Variable variable, Scope owner, @Nullable Binding shadowed) {}

  final boolean isVararg;
  boolean usesVararg;

  /** How many loops enclose the current statement. */
  int loops;

  private final Lexer lexer;
  private final @Nullable Scope outer;
  private final int line;

  /** Shared by all functions of the chunk, so that a name is found in one step at any depth. */
  private final Map<String, Binding> bindings;

  private final List<Variable> locals = new ArrayList<>();
  private final List<Integer> upvalueSources = new ArrayList<>();
  private final Map<Variable, Expression.Upvalue> upvalues = new HashMap<>();

  Scope(Lexer lexer, @Nullable Scope outer, int line, boolean isVararg) {
    this.lexer = lexer;
    this.outer = outer;
    this.line = line;
    this.isVararg = isVararg;
    this.bindings = outer == null ? new HashMap<>() : outer.bindings;
  }

  List<Variable> declare(List<String> names) {
    int first = locals.size();
    // The main function's hidden "arg" does not count.
    requireAtMost(first + names.size() - (outer == null ? 1 : 0), MAX_LOCALS, "local variables");
    for (String name : names) {
      Variable variable = new Variable(name, locals.size());
      locals.add(variable);
      bindings.put(name, new Binding(variable, this, bindings.get(name)));
    }
    return List.copyOf(locals.subList(first, locals.size()));
  }

  int size() {
    return locals.size();
  }

  /** Ends the scope of all variables but the first so many. */
  void shrinkTo(int size) {
    while (locals.size() > size) {
      bindings.computeIfPresent(
          locals.remove(locals.size() - 1).name.text(), (name, binding) -> binding.shadowed);
    }
  }

  Expression resolve(String name) {
    Binding binding = bindings.get(name);
    if (binding == null) {
      return new Expression.Global(new OperandName("global", name), lexer.previousLine());
    }
    return binding.owner == this ? new Expression.Local(binding.variable) : capture(binding);
  }

  private Expression.Upvalue capture(Binding binding) {
    Variable variable = binding.variable;
    Expression.Upvalue upvalue = upvalues.get(variable);
    if (upvalue == null) {
      requireAtMost(upvalues.size() + 1, MAX_UPVALUES, "upvalues");
      variable.isCaptured = true;
      upvalue =
          new Expression.Upvalue(upvalues.size(), new OperandName("upvalue", variable.name.text()));
      upvalues.put(variable, upvalue);
      upvalueSources.add(
          outer == null || outer == binding.owner
              ? variable.register
              : ~outer.capture(binding).index());
    }
    return upvalue;
  }

  int[] upvalueSources() {
    return upvalueSources.stream().mapToInt(Integer::intValue).toArray();
  }

  private void requireAtMost(int count, int most, String what) {
    if (count > most) {
      String function = outer == null ? "main function" : "function at line " + line;
      throw new SyntaxError(lexer.line(), function + " has more than " + most + " " + what);
    }
  }
}
