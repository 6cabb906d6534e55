package io.cartwheel.resp.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A random Lua program that ends, and returns a log of what it has computed. It is an expansion of
 * {@code lua-grammar.txt}, where {@code [name]} begins a rule, and each further line is one of its
 * alternatives:
 *
 * <pre>
 * 3* text       three times as likely
 * | a b c       three alternatives
 * ?loop text    only in that context: loop, vararg or arg
 * ~             the alternatives below are left out once the program is deep or long
 *
 * $name         an expansion of that rule; also ${name}
 * $var:type     a visible variable; the type is what it usually holds
 * $new:type     a new variable, visible after $declare or after this alternative
 * $now:type     a new variable, visible at once
 * $1            the first variable that this alternative has named
 * $[ ... $]     a scope; $[loop, $[function, $[vararg and $[arg also set the context
 * $id $nl $nothing   a unique number, a line break, no text
 * </pre>
 */
final class RandomProgram {
  private static final int MAX_DEPTH = 14;

  /** So many expansions one top-level statement may take before it is brought to an end. */
  private static final int MAX_EXPANSIONS = 90;

  private static final Pattern DIRECTIVE =
      Pattern.compile(
          "\\$(?:\\{(\\w+)}|(\\[[a-z]*|]|\\d|[a-z]\\w*+(?<=var|new|now):\\w+|[a-z]\\w*))");
  private static final String PRELUDE = resource("/lua-prelude.lua").replaceAll("(?m)^--.*\n", "");
  private static final Map<String, List<Alternative>> RULES = parse(resource("/lua-grammar.txt"));

  /**
   * @param parts text and directives in turn
   */
  private record Alternative(List<String> parts, String context, boolean isRecursive) {}

  private record Variable(String name, String type) {}

  private record Scope(int variables, String function, boolean isInLoop) {}

  private final SplittableRandom random;
  private final StringBuilder text = new StringBuilder();
  private final List<Variable> variables = new ArrayList<>();
  private final Deque<Scope> scopes = new ArrayDeque<>(List.of(new Scope(0, "function", false)));
  private int names;
  private int expansions;

  private RandomProgram(long seed) {
    random = new SplittableRandom(seed);
    for (String type : "number string any list table function object thread".split(" ", -1)) {
      variables.add(new Variable(type + "0", type));
    }
  }

  static String of(long seed) {
    return PRELUDE + body(seed) + "\nreturn table.concat(out, '\\n')";
  }

  /** Without the prelude that it needs to run. */
  static String body(long seed) {
    RandomProgram program = new RandomProgram(seed);
    program.expand("program", 0);
    return program.text.toString();
  }

  private void expand(String rule, int depth) {
    expansions = depth <= 2 ? 0 : expansions + 1;
    Alternative chosen = choose(rule, depth > MAX_DEPTH || expansions > MAX_EXPANSIONS);
    List<Variable> named = new ArrayList<>();
    List<Variable> undeclared = new ArrayList<>();
    for (int i = 0; i < chosen.parts.size(); i++) {
      String part = chosen.parts.get(i);
      if (i % 2 == 0) {
        text.append(part);
      } else if (RULES.containsKey(part)) {
        expand(part, depth + 1);
      } else {
        obey(part, named, undeclared);
      }
    }
    variables.addAll(undeclared);
  }

  private Alternative choose(String rule, boolean mustEnd) {
    List<Alternative> alternatives = RULES.get(rule);
    Scope scope = scopes.element();
    while (true) {
      Alternative drawn = alternatives.get(random.nextInt(alternatives.size()));
      boolean fits =
          drawn.context.isEmpty()
              || drawn.context.equals(scope.function)
              || (drawn.context.equals("loop") && scope.isInLoop);
      if (fits && !(mustEnd && drawn.isRecursive)) {
        return drawn;
      }
    }
  }

  private void obey(String directive, List<Variable> named, List<Variable> undeclared) {
    Scope scope = scopes.element();
    String type = directive.substring(directive.indexOf(':') + 1);
    switch (directive.contains(":") ? directive.substring(0, 3) : directive) {
      case "var" -> name(existing(type), named);
      case "new" -> undeclared.add(name(new Variable(type + ++names, type), named));
      case "now" -> variables.add(name(new Variable(type + ++names, type), named));
      case "declare" -> {
        variables.addAll(undeclared);
        undeclared.clear();
      }
      case "[" -> scopes.push(new Scope(variables.size(), scope.function, scope.isInLoop));
      case "[loop" -> scopes.push(new Scope(variables.size(), scope.function, true));
      case "[function", "[vararg", "[arg" ->
          scopes.push(new Scope(variables.size(), directive.substring(1), false));
      case "]" -> variables.subList(scopes.pop().variables, variables.size()).clear();
      case "id" -> text.append(++names);
      case "nl" -> text.append('\n');
      case "nothing" -> {}
      default -> text.append(named.get(Integer.parseInt(directive) - 1).name);
    }
  }

  private Variable name(Variable variable, List<Variable> named) {
    text.append(variable.name);
    named.add(variable);
    return variable;
  }

  /** Prefers those that were declared last. Where there is no counter, a constant stands in. */
  private Variable existing(String type) {
    List<Variable> fitting = variables.stream().filter(v -> v.type.equals(type)).toList();
    return fitting.isEmpty()
        ? new Variable("I(1)", type)
        : fitting.get(largerOfTwoDraws(fitting.size()));
  }

  private int largerOfTwoDraws(int bound) {
    int first = random.nextInt(bound);
    return Math.max(first, random.nextInt(bound));
  }

  private static Map<String, List<Alternative>> parse(String grammar) {
    Map<String, List<Alternative>> rules = new HashMap<>();
    List<Alternative> rule = new ArrayList<>();
    boolean isRecursive = false;
    Pattern prefixed = Pattern.compile("(?:(\\d+)\\* )?(?:\\?(\\w+) )?(.*)");
    for (String line : grammar.lines().filter(l -> !l.isEmpty() && !l.startsWith("# ")).toList()) {
      Matcher fields = prefixed.matcher(line);
      if (line.matches("\\[\\w+]")) {
        rule = new ArrayList<>();
        rules.put(line.substring(1, line.length() - 1), rule);
        isRecursive = false;
      } else if (line.equals("~")) {
        isRecursive = true;
      } else if (line.startsWith("| ")) {
        for (String word : line.substring(2).split(" ", -1)) {
          rule.add(new Alternative(List.of(word), "", isRecursive));
        }
      } else if (fields.matches()) {
        String context = fields.group(2) == null ? "" : fields.group(2);
        rule.addAll(
            Collections.nCopies(
                fields.group(1) == null ? 1 : Integer.parseInt(fields.group(1)),
                new Alternative(parts(fields.group(3)), context, isRecursive)));
      }
    }
    return rules;
  }

  private static List<String> parts(String template) {
    List<String> parts = new ArrayList<>();
    int from = 0;
    for (Matcher found = DIRECTIVE.matcher(template); found.find(); from = found.end()) {
      parts.add(template.substring(from, found.start()));
      parts.add(found.group(1) == null ? found.group(2) : found.group(1));
    }
    parts.add(template.substring(from));
    return parts;
  }

  private static String resource(String name) {
    try (InputStream in = RandomProgram.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
