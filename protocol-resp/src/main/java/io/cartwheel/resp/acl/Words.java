package io.cartwheel.resp.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Splits text into rules. */
final class Words {
  private static final Pattern SPACES = Pattern.compile("\\s+");

  private Words() {}

  /** Whether a name or pattern would stay one word in an ACL file. */
  static boolean isOne(String text) {
    return text.chars().noneMatch(c -> c == 0 || c == ' ' || (c >= '\t' && c <= '\r'));
  }

  static List<String> split(String text) {
    return SPACES.splitAsStream(text).filter(word -> !word.isEmpty()).toList();
  }

  /** Joins the words from an opening parenthesis to its closing one into one rule. */
  static List<String> withSelectorsJoined(List<String> words) throws RuleException {
    List<String> rules = new ArrayList<>();
    int from = 0;
    while (from < words.size()) {
      int last = from;
      while (words.get(from).startsWith("(") && !words.get(last).endsWith(")")) {
        if (++last == words.size()) {
          throw new RuleException(
              "Unmatched parenthesis in acl selector starting at '" + words.get(from) + "'.");
        }
      }
      rules.add(String.join(" ", words.subList(from, last + 1)));
      from = last + 1;
    }
    return rules;
  }
}
