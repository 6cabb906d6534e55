package io.cartwheel.server.cli;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Finds what a mistyped word was meant to be. Never repeats the word, which may be a password. */
@NullMarked
final class Typos {
  /** A shorter word is the start of too many names. */
  private static final int MIN_PREFIX = 3;

  /** Two edits make almost any short word out of another. */
  private static final int MIN_LENGTH_FOR_TWO_EDITS = 6;

  private Typos() {}

  /** Asks "did you mean ...?" about the closest name; empty if none is close. */
  static Optional<String> question(String typed, Collection<String> names) {
    String word = bare(typed);
    int maxEdits =
        word.length() < MIN_PREFIX ? 0 : word.length() < MIN_LENGTH_FOR_TWO_EDITS ? 1 : 2;
    return names.stream()
        .filter(name ->
            edits(word, bare(name)) <= maxEdits
                || (word.length() >= MIN_PREFIX && bare(name).startsWith(word)))
        .min(
            Comparator.<String>comparingInt(name -> edits(word, bare(name)))
                .thenComparing(Comparator.naturalOrder()))
        .map(name -> "did you mean '" + name + "'?");
  }

  /** That question, or else the list of the names. */
  static String advice(String typed, Collection<String> names) {
    return question(typed, names).orElse("allowed: " + String.join(", ", names));
  }

  private static String bare(String word) {
    return word.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
  }

  /** The optimal string alignment distance, in which swapping two neighbours is one edit. */
  private static int edits(String from, String to) {
    int[][] costs = new int[from.length() + 1][to.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= to.length(); j++) {
        if (i == 0 || j == 0) {
          costs[i][j] = i + j;
          continue;
        }
        int replaced = costs[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        costs[i][j] = Math.min(replaced, 1 + Math.min(costs[i - 1][j], costs[i][j - 1]));
        if (i > 1
            && j > 1
            && from.charAt(i - 1) == to.charAt(j - 2)
            && from.charAt(i - 2) == to.charAt(j - 1)) {
          costs[i][j] = Math.min(costs[i][j], costs[i - 2][j - 2] + 1);
        }
      }
    }
    return costs[from.length()][to.length()];
  }
}
