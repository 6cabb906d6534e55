package io.cartwheel.conformance.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rules by which random text is drawn; {@code redis-grammar.txt} explains their notation. */
final class Grammar {
  private static final Pattern REFERENCE = Pattern.compile("<([\\w-]+)>([?*]?)");
  private static final Pattern WEIGHTED = Pattern.compile("(\\d+)x (.*)");
  private static final Pattern RANGE = Pattern.compile("(-?\\d+)\\.\\.(\\d+)");

  /** Each choice as often as it weighs. */
  private final Map<String, List<String>> rules = new HashMap<>();

  Grammar(List<String> lines) {
    for (String rule : String.join("\n", lines).split("\n(?! )", -1)) {
      String[] nameAndChoices = rule.split(" =\\s+", 2);
      List<String> choices = new ArrayList<>();
      for (String choice : nameAndChoices[1].split(" \\| |\n +", -1)) {
        Matcher weighted = WEIGHTED.matcher(choice);
        choices.addAll(
            weighted.matches()
                ? Collections.nCopies(Integer.parseInt(weighted.group(1)), weighted.group(2))
                : List.of(choice));
      }
      rules.put(nameAndChoices[0], choices);
    }
  }

  /**
   * @param computed further rules, which the notation cannot express
   * @throws IllegalArgumentException if a rule is missing
   */
  String draw(String rule, SplittableRandom random, Map<String, Supplier<String>> computed) {
    if (computed.containsKey(rule)) {
      return computed.get(rule).get();
    }
    List<String> choices = rules.get(rule);
    if (choices == null) {
      throw new IllegalArgumentException("no rule " + rule);
    }
    String choice = choices.get(random.nextInt(choices.size()));
    Matcher range = RANGE.matcher(choice);
    if (range.matches()) {
      return Long.toString(
          random.nextLong(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)) + 1));
    }
    return REFERENCE
        .matcher(choice)
        .replaceAll(reference ->
            Stream.generate(() -> draw(reference.group(1), random, computed))
                .limit(times(reference.group(2), random))
                .map(Matcher::quoteReplacement)
                .collect(Collectors.joining(" ")));
  }

  private static int times(String suffix, SplittableRandom random) {
    return suffix.isEmpty() ? 1 : random.nextInt(suffix.equals("?") ? 2 : 4);
  }
}
