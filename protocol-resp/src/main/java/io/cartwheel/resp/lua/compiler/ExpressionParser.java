package io.cartwheel.resp.lua.compiler;

import io.cartwheel.resp.lua.compiler.Expression.Binary;
import io.cartwheel.resp.lua.compiler.Expression.Call;
import io.cartwheel.resp.lua.compiler.Expression.Chain;
import io.cartwheel.resp.lua.compiler.Expression.Concatenation;
import io.cartwheel.resp.lua.compiler.Expression.Constant;
import io.cartwheel.resp.lua.compiler.Expression.Field;
import io.cartwheel.resp.lua.compiler.Expression.Logical;
import io.cartwheel.resp.lua.compiler.Expression.Parenthesized;
import io.cartwheel.resp.lua.compiler.Expression.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses expressions by precedence climbing (reference manual, 2.5). */
record ExpressionParser(Lexer lexer, Scope scope) {
  private static final int UNARY_PRECEDENCE = 7;

  List<Expression> list() {
    List<Expression> list = new ArrayList<>();
    do {
      list.add(expression());
    } while (lexer.accept(","));
    return list;
  }

  Expression expression() {
    return above(0);
  }

  /** Takes the operators that bind tighter than this precedence. */
  private Expression above(int least) {
    lexer.descend();
    Expression left = unary();
    for (int level = precedence(); level > least; level = precedence()) {
      left =
          switch (lexer.kind()) {
            case "or", "and" -> logical(left, lexer.kind(), level);
            case ".." -> concatenation(left, level);
            default -> operations(left, level);
          };
    }
    lexer.ascend();
    return left;
  }

  /** Of the current token; 0 if it is no binary operator. */
  private int precedence() {
    return switch (lexer.kind()) {
      case "or" -> 1;
      case "and" -> 2;
      case "<", ">", "<=", ">=", "~=", "==" -> 3;
      case ".." -> 4;
      case "+", "-" -> 5;
      case "*", "/", "%" -> 6;
      case "^" -> UNARY_PRECEDENCE + 1;
      default -> 0;
    };
  }

  private Expression logical(Expression first, String operator, int level) {
    boolean isAnd = operator.equals("and");
    List<Expression> operands = new ArrayList<>(List.of(first));
    while (lexer.accept(operator)) {
      int last = operands.size() - 1;
      // The "true" of "true and x" decides nothing.
      if (unwrapped(operands.get(last)) instanceof Constant known && known.isTrue() == isAnd) {
        operands.remove(last);
      }
      operands.add(above(level));
    }
    return operands.size() == 1 ? parenthesized(operands.get(0)) : new Logical(isAnd, operands);
  }

  private Expression concatenation(Expression first, int level) {
    List<Expression> operands = new ArrayList<>(List.of(first));
    while (lexer.accept("..")) {
      operands.add(above(level));
    }
    // Lua compiles "a .. (b .. c)" to one instruction, which decides the name and line of an error.
    if (unwrapped(operands.get(operands.size() - 1)) instanceof Concatenation tail) {
      operands.remove(operands.size() - 1);
      operands.addAll(tail.operands());
      return new Concatenation(operands, tail.line());
    }
    return new Concatenation(operands, lexer.previousLine());
  }

  private Expression operations(Expression first, int level) {
    List<Step> steps = new ArrayList<>();
    while (precedence() == level) {
      Opcode opcode = binaryOpcode(lexer.take().kind());
      Expression right = above(opcode == Opcode.POWER ? level - 1 : level);
      steps.add(new Binary(opcode, right, lexer.previousLine()));
    }
    return new Chain(first, steps);
  }

  private static Opcode binaryOpcode(String operator) {
    return switch (operator) {
      case "+" -> Opcode.ADD;
      case "-" -> Opcode.SUBTRACT;
      case "*" -> Opcode.MULTIPLY;
      case "/" -> Opcode.DIVIDE;
      case "%" -> Opcode.MODULO;
      case "^" -> Opcode.POWER;
      case "==" -> Opcode.EQUAL;
      case "~=" -> Opcode.NOT_EQUAL;
      case "<" -> Opcode.LESS;
      case "<=" -> Opcode.LESS_OR_EQUAL;
      case ">" -> Opcode.GREATER;
      case ">=" -> Opcode.GREATER_OR_EQUAL;
      default -> throw new IllegalArgumentException(operator);
    };
  }

  private Expression unary() {
    return switch (lexer.kind()) {
      case "-" -> prefixed(Opcode.NEGATE);
      case "not" -> prefixed(Opcode.NOT);
      case "#" -> prefixed(Opcode.LENGTH);
      case Lexer.NUMBER, Lexer.STRING -> new Constant(lexer.take().value());
      case "true", "false" -> new Constant(lexer.take().kind().equals("true"));
      case "nil" -> {
        lexer.take();
        yield Constant.NIL;
      }
      case "..." -> vararg();
      case "{" -> table();
      case "function" -> {
        lexer.take();
        yield Parser.function(lexer, scope, false, lexer.line());
      }
      default -> suffixed();
    };
  }

  private Expression prefixed(Opcode opcode) {
    lexer.take();
    Expression operand = above(UNARY_PRECEDENCE);
    if (unwrapped(operand) instanceof Constant constant) {
      if (opcode == Opcode.NOT) {
        return new Constant(!constant.isTrue());
      } else if (opcode == Opcode.NEGATE && constant.value() instanceof Double number) {
        return new Constant(-number);
      }
    }
    return new Expression.Unary(opcode, operand, lexer.previousLine());
  }

  private Expression vararg() {
    if (!scope.isVararg) {
      throw lexer.error("cannot use '...' outside a vararg function");
    }
    lexer.take();
    scope.usesVararg = true;
    return new Expression.Vararg();
  }

  /** A name or an expression in parentheses, with the fields and calls after it. */
  Expression suffixed() {
    Expression first = primary();
    List<Step> steps = new ArrayList<>();
    while (true) {
      if (lexer.accept(".")) {
        steps.add(index(new Constant(lexer.expectName())));
      } else if (lexer.is("[")) {
        steps.add(index(bracketed()));
      } else if (lexer.accept(":")) {
        steps.add(call(lexer.expectName()));
      } else if (lexer.is("(") || lexer.is("{") || lexer.is(Lexer.STRING)) {
        steps.add(call(null));
      } else {
        return steps.isEmpty() ? first : new Chain(first, steps);
      }
    }
  }

  private Expression primary() {
    int line = lexer.line();
    if (lexer.is(Lexer.NAME)) {
      return scope.resolve(lexer.expectName());
    }
    if (!lexer.accept("(")) {
      throw lexer.error("unexpected symbol");
    }
    Expression inner = expression();
    lexer.expectClosing(")", "(", line);
    return parenthesized(inner);
  }

  private Step index(Expression key) {
    return new Binary(Opcode.GET_FIELD, key, lexer.previousLine());
  }

  private Expression bracketed() {
    lexer.take();
    Expression key = expression();
    lexer.expect("]");
    return unwrapped(key);
  }

  private Step call(@Nullable String method) {
    int line = lexer.line();
    if (lexer.is("{") || lexer.is(Lexer.STRING)) {
      return new Call(method, List.of(unary()), line);
    }
    if (!lexer.is("(")) {
      throw lexer.error("function arguments expected");
    }
    if (line != lexer.previousLine()) {
      throw lexer.error("ambiguous syntax (function call x new statement)");
    }
    lexer.take();
    List<Expression> arguments = lexer.is(")") ? List.of() : list();
    lexer.expectClosing(")", "(", line);
    return new Call(method, arguments, line);
  }

  private Expression table() {
    int line = lexer.line();
    lexer.take();
    List<Field> fields = new ArrayList<>();
    while (!lexer.is("}")) {
      Expression key = null;
      if (lexer.is("[") || (lexer.is(Lexer.NAME) && lexer.isFollowedBy("="))) {
        key = lexer.is("[") ? bracketed() : new Constant(lexer.expectName());
        lexer.expect("=");
      }
      fields.add(new Field(key, expression(), lexer.previousLine()));
      if (!lexer.accept(",") && !lexer.accept(";")) {
        break;
      }
    }
    lexer.expectClosing("}", "{", line);
    return new Expression.Table(fields);
  }

  private static Expression parenthesized(Expression inner) {
    return new Parenthesized(unwrapped(inner));
  }

  static Expression unwrapped(Expression expression) {
    return expression instanceof Parenthesized wrapped ? wrapped.inner() : expression;
  }
}
