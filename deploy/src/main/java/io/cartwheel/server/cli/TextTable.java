package io.cartwheel.server.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Columns of text for people. */
final class TextTable {
  /** The only name in the pairs of a line that is plain text. */
  static final String PROSE = "text";

  private TextTable() {}

  /**
   * The rows below their headings.
   *
   * @param rows each as long as {@code headings}
   */
  static String of(List<String> headings, List<List<String>> rows) {
    List<List<String>> all = new ArrayList<>();
    all.add(headings);
    all.addAll(rows);
    int[] widths = new int[headings.size()];
    Arrays.setAll(widths, i -> all.stream().mapToInt(row -> row.get(i).length()).max().orElse(0));
    List<String> lines = new ArrayList<>();
    for (List<String> row : all) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + 2);
      }
      lines.add(line.toString().stripTrailing());
    }
    return String.join("\n", lines);
  }

  /**
   * Lines of pairs, of which those that have the same names one after the other become a table.
   *
   * @param pairs of each line
   */
  static String ofPairs(List<String> lines, List<Map<String, String>> pairs) {
    List<String> text = new ArrayList<>();
    int next = 0;
    for (int i = 0; i < lines.size(); i = next) {
      List<String> names = List.copyOf(pairs.get(i).keySet());
      next = i + 1;
      while (next < lines.size()
          && !names.equals(List.of(PROSE))
          && names.equals(List.copyOf(pairs.get(next).keySet()))) {
        next++;
      }
      List<List<String>> rows = new ArrayList<>();
      pairs.subList(i, next).forEach(line -> rows.add(List.copyOf(line.values())));
      text.add(next - i == 1 ? lines.get(i) : of(names, rows));
    }
    return String.join("\n", text);
  }
}
