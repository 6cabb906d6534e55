package io.cartwheel.resp.protocol;

import java.util.Locale;

/** Writes words as Redis does in MONITOR: in quotes, and as one line of printable ASCII. */
public final class QuotedWords {
  private QuotedWords() {}

  /**
   * @param maxBytes of a longer word the rest is only counted
   */
  public static void append(byte[] word, int maxBytes, StringBuilder line) {
    line.append('"');
    for (int i = 0; i < Math.min(word.length, maxBytes); i++) {
      byte b = word[i];
      switch (b) {
        case '\\', '"' -> line.append('\\').append((char) b);
        case '\n' -> line.append("\\n");
        case '\r' -> line.append("\\r");
        case '\t' -> line.append("\\t");
        case 7 -> line.append("\\a");
        case '\b' -> line.append("\\b");
        default -> {
          if (b >= ' ' && b <= '~') {
            line.append((char) b);
          } else {
            line.append(String.format(Locale.ROOT, "\\x%02x", b));
          }
        }
      }
    }
    line.append('"');
    if (word.length > maxBytes) {
      line.append("... (").append(word.length - maxBytes).append(" more bytes)");
    }
  }
}
