package io.cartwheel.server;

/** A table in GitHub's Markdown, with an empty line before it. */
public final class MarkdownTable {
  private final StringBuilder text = new StringBuilder("\n");

  public MarkdownTable(String... headings) {
    add(headings);
    text.append("|---".repeat(headings.length)).append("|\n");
  }

  /** Formats text as code; empty text stays empty. */
  public static String code(String text) {
    return text.isEmpty() ? "" : "`" + text + "`";
  }

  public void add(String... cells) {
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
