package io.cartwheel.server;

/** A table in GitHub's Markdown, with an empty line before it. */
final class MarkdownTable {
  private final StringBuilder text = new StringBuilder("\n");

  MarkdownTable(String... headings) {
    add(headings);
    text.append("|---".repeat(headings.length)).append("|\n");
  }

  /** Formats text as code; empty text stays empty. */
  static String code(String text) {
    return text.isEmpty() ? "" : "`" + text + "`";
  }

  void add(String... cells) {
    for (String cell : cells) {
      text.append(cell.isEmpty() ? "| " : "| " + cell.replace("|", "\\|") + " ");
    }
    text.append("|\n");
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
