package io.cartwheel.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Shows a client's key or argument, which must not be able to control the operator's terminal. */
@NullMarked
final class TerminalText {
  /** Bytes that are not UTF-8 decode to U+FFFD. */
  private static final Pattern PLAIN = Pattern.compile("[^\\p{C}\\p{Z}\"\\\\\\x{FFFD}]+");

  private TerminalText() {}

  /** A plain word stays as it is. Any other is quoted and escaped as {@code redis-cli} reads it. */
  static String of(byte[] word) {
    String text = new String(word, UTF_8);
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    StringBuilder quoted = new StringBuilder("\"");
    for (byte b : word) {
      if (b == '"' || b == '\\') {
        quoted.append('\\').append((char) b);
      } else if (b >= ' ' && b < 0x7f) {
        quoted.append((char) b);
      } else {
        quoted.append("\\x").append(HexFormat.of().toHexDigits(b));
      }
    }
    return quoted.append('"').toString();
  }
}
