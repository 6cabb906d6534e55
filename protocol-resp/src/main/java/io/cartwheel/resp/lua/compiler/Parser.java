package io.cartwheel.resp.lua.compiler;

import io.cartwheel.resp.lua.compiler.Expression.Binary;
import io.cartwheel.resp.lua.compiler.Expression.Chain;
import io.cartwheel.resp.lua.compiler.Expression.Constant;
import io.cartwheel.resp.lua.compiler.Statement.Assignment;
import io.cartwheel.resp.lua.compiler.Statement.Declaration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Parses functions and statements by recursive descent (reference manual, chapter 8). */
final class Parser {
  private static final Set<String> BLOCK_ENDS = Set.of("else", "elseif", "end", "until", Lexer.EOF);
  private static final List<String> LOOP_CONTROL =
      List.of("(for generator)", "(for state)", "(for control)");

  private final Lexer lexer;
  private final Scope scope;
  private final ExpressionParser expressions;

  /** For the main function. */
  Parser(Lexer lexer) {
    this(lexer, new Scope(lexer, null, 0, true));
  }

  private Parser(Lexer lexer, Scope scope) {
    this.lexer = lexer;
    this.scope = scope;
    this.expressions = new ExpressionParser(lexer, scope);
  }

  /** A chunk cannot see an {@code arg}, but has its register like every vararg function. */
  Expression.Function chunk() {
    List<Variable> parameters = scope.declare(List.of("(arg)"));
    List<Statement> body = statements();
    lexer.expect(Lexer.EOF);
    return new Expression.Function(parameters, true, false, body, new int[0]);
  }

  /** From the parameters to {@code end}. */
  static Expression.Function function(Lexer lexer, Scope outer, boolean isMethod, int line) {
    List<String> names = new ArrayList<>(isMethod ? List.of("self") : List.of());
    boolean isVararg = false;
    lexer.expect("(");
    if (!lexer.is(")")) {
      do {
        isVararg = lexer.accept("...");
        if (!isVararg && !lexer.is(Lexer.NAME)) {
          throw lexer.error("<name> or '...' expected");
        }
        names.add(isVararg ? "arg" : lexer.expectName());
      } while (!isVararg && lexer.accept(","));
    }
    lexer.expect(")");
    Scope scope = new Scope(lexer, outer, line, isVararg);
    List<Variable> parameters = scope.declare(names);
    List<Statement> body = new Parser(lexer, scope).statements();
    lexer.expectClosing("end", "function", line);
    scope.shrinkTo(0);
    // In Lua 5.1 a function that does not mention "..." finds its extra arguments in "arg".
    return new Expression.Function(
        parameters, isVararg, isVararg && !scope.usesVararg, body, scope.upvalueSources());
  }

  private List<Statement> block() {
    int outside = scope.size();
    List<Statement> body = statements();
    scope.shrinkTo(outside);
    return body;
  }

  private List<Statement> statements() {
    lexer.descend();
    List<Statement> body = new ArrayList<>();
    boolean isLast = false;
    while (!isLast && !BLOCK_ENDS.contains(lexer.kind())) {
      isLast = lexer.is("return") || lexer.is("break");
      body.add(statement());
      lexer.accept(";");
    }
    lexer.ascend();
    return body;
  }

  private Statement statement() {
    int line = lexer.line();
    if (lexer.accept("local")) {
      return lexer.accept("function") ? localFunction() : declaration();
    } else if (lexer.accept("if")) {
      return conditional(line);
    } else if (lexer.accept("for")) {
      return forLoop(line);
    } else if (lexer.accept("while")) {
      Expression condition = expressions.expression();
      lexer.expect("do");
      return new Statement.While(condition, loopBody("while", line));
    } else if (lexer.accept("repeat")) {
      return repeatLoop(line);
    } else if (lexer.accept("do")) {
      List<Statement> body = block();
      lexer.expectClosing("end", "do", line);
      return new Statement.Block(body);
    } else if (lexer.accept("function")) {
      return namedFunction(line);
    } else if (lexer.accept("return")) {
      boolean isEmpty = BLOCK_ENDS.contains(lexer.kind()) || lexer.is(";");
      return new Statement.Return(isEmpty ? List.of() : expressions.list());
    } else if (lexer.accept("break")) {
      if (scope.loops == 0) {
        throw lexer.error("no loop to break");
      }
      return new Statement.Break();
    }
    Expression first = expressions.suffixed();
    return first.isMultiple() ? new Statement.Call(first) : assignment(first);
  }

  private Statement declaration() {
    List<String> names = names(lexer.expectName());
    List<Expression> values = lexer.accept("=") ? expressions.list() : List.of();
    return new Declaration(scope.declare(names), values);
  }

  private List<String> names(String first) {
    List<String> names = new ArrayList<>(List.of(first));
    while (lexer.accept(",")) {
      names.add(lexer.expectName());
    }
    return names;
  }

  private Statement localFunction() {
    List<Variable> variable = scope.declare(List.of(lexer.expectName()));
    return new Declaration(variable, List.of(function(lexer, scope, false, lexer.line())));
  }

  private Statement namedFunction(int line) {
    Expression first = scope.resolve(lexer.expectName());
    List<Expression.Step> path = new ArrayList<>();
    boolean isMethod = false;
    while (!isMethod && (lexer.is(".") || lexer.is(":"))) {
      isMethod = lexer.take().kind().equals(":");
      path.add(new Binary(Opcode.GET_FIELD, new Constant(lexer.expectName()), line));
    }
    return new Assignment(
        List.of(path.isEmpty() ? first : new Chain(first, path)),
        List.of(function(lexer, scope, isMethod, line)),
        line);
  }

  private Statement assignment(Expression first) {
    List<Expression> targets = new ArrayList<>(List.of(assignable(first)));
    while (lexer.accept(",")) {
      targets.add(assignable(expressions.suffixed()));
      if (targets.size() > Lexer.MAX_DEPTH) {
        throw lexer.error("too many variables in assignment");
      }
    }
    lexer.expect("=");
    return new Assignment(targets, expressions.list(), lexer.previousLine());
  }

  private Expression assignable(Expression target) {
    if (target.isMultiple() || target instanceof Expression.Parenthesized) {
      throw lexer.error("syntax error");
    }
    return target;
  }

  private Statement conditional(int line) {
    List<Statement.Branch> branches = new ArrayList<>();
    do {
      Expression condition = expressions.expression();
      lexer.expect("then");
      branches.add(new Statement.Branch(condition, block()));
    } while (lexer.accept("elseif"));
    List<Statement> otherwise = lexer.accept("else") ? block() : List.of();
    lexer.expectClosing("end", "if", line);
    return new Statement.If(branches, otherwise);
  }

  private Statement forLoop(int line) {
    String first = lexer.expectName();
    boolean isNumeric = lexer.accept("=");
    if (!isNumeric && !lexer.is(",") && !lexer.is("in")) {
      throw lexer.error("'=' or 'in' expected");
    }
    List<String> names = isNumeric ? List.of(first) : names(first);
    if (!isNumeric) {
      lexer.expect("in");
    }
    int iteratorLine = lexer.line();
    List<Expression> values = isNumeric ? range() : expressions.list();
    lexer.expect("do");
    int errorLine = isNumeric ? lexer.previousLine() : iteratorLine;
    int outside = scope.size();
    Declaration control = new Declaration(scope.declare(LOOP_CONTROL), values);
    List<Variable> variables = scope.declare(names);
    List<Statement> body = loopBody("for", line);
    scope.shrinkTo(outside);
    return new Statement.For(isNumeric, control, variables, body, errorLine);
  }

  private List<Expression> range() {
    Expression start = expressions.expression();
    lexer.expect(",");
    Expression limit = expressions.expression();
    return List.of(start, limit, lexer.accept(",") ? expressions.expression() : new Constant(1.0));
  }

  private List<Statement> loopBody(String keyword, int line) {
    scope.loops++;
    List<Statement> body = block();
    scope.loops--;
    lexer.expectClosing("end", keyword, line);
    return body;
  }

  /** The condition sees the variables of the body. */
  private Statement repeatLoop(int line) {
    int outside = scope.size();
    scope.loops++;
    List<Statement> body = statements();
    scope.loops--;
    lexer.expectClosing("until", "repeat", line);
    Expression condition = expressions.expression();
    scope.shrinkTo(outside);
    return new Statement.Repeat(body, condition);
  }
}
