package io.cartwheel.conformance.manual;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One command of a {@code console} block, with the output that the manual shows. In that output
 * {@code ...} stands for any text, and a line of nothing else for any lines.
 */
@NullMarked
public record Example(String command, List<String> output) {
  private static final String PROMPT = "$ ";
  private static final String ANY = "...";

  public static List<Example> allOf(ManualPage page) {
    List<Example> examples = new ArrayList<>();
    for (String line : page.codeLines("console")) {
      if (line.startsWith(PROMPT)) {
        examples.add(new Example(line.substring(PROMPT.length()), new ArrayList<>()));
      } else {
        assertFalse(examples.isEmpty(), page + " has a console block without a prompt");
        examples.get(examples.size() - 1).output.add(line);
      }
    }
    return examples;
  }

  /** Rewrites the command and each line of the output. */
  Example map(UnaryOperator<String> rewrite) {
    return new Example(rewrite.apply(command), output.stream().map(rewrite).toList());
  }

  public boolean shows(List<String> printed) {
    return matches(output, printed);
  }

  private static boolean matches(List<String> expected, List<String> printed) {
    if (expected.isEmpty() || printed.isEmpty()) {
      return printed.isEmpty() && expected.stream().allMatch(ANY::equals);
    }
    String first = expected.get(0);
    List<String> rest = expected.subList(1, expected.size());
    if (first.equals(ANY)) {
      return matches(rest, printed) || matches(expected, printed.subList(1, printed.size()));
    }
    String pattern =
        Stream.of(first.split(Pattern.quote(ANY), -1)).map(Pattern::quote).collect(joining(".*"));
    return printed.get(0).matches(pattern) && matches(rest, printed.subList(1, printed.size()));
  }
}
