package io.cartwheel.resp.json.path;

import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.JsonStrings;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/** The tokens of a path, and errors with their position. */
final class PathScanner {
  private static final int END = -1;
  private static final int UNICODE_ESCAPE_DIGITS = 4;

  private final String text;
  private int position;

  PathScanner(String text) {
    this.text = text;
  }

  int position() {
    return position;
  }

  boolean isAtEnd() {
    return position == text.length();
  }

  int peek() {
    return isAtEnd() ? END : text.charAt(position);
  }

  /** Consumes the symbol if it comes next. */
  boolean accept(String symbol) {
    boolean isNext = text.startsWith(symbol, position);
    position += isNext ? symbol.length() : 0;
    return isNext;
  }

  void expect(String symbol) {
    if (!skipSpace().accept(symbol)) {
      throw error("expected '" + symbol + "'");
    }
  }

  PathScanner skipSpace() {
    while (!isAtEnd() && Character.isWhitespace(peek())) {
      position++;
    }
    return this;
  }

  String takeWhile(IntPredicate belongs) {
    int start = position;
    while (!isAtEnd() && belongs.test(peek())) {
      position++;
    }
    return text.substring(start, position);
  }

  boolean isAtNumber() {
    return peek() == '-' || isDigit(peek());
  }

  long integer() {
    int start = position;
    try {
      return Long.parseLong(takeWhile(c -> c == '-' || isDigit(c)));
    } catch (NumberFormatException e) {
      throw errorAt(start, "expected an integer of 64 bits");
    }
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  boolean isAtString() {
    return peek() == '\'' || peek() == '"';
  }

  /**
   * Reads a string in single or double quotes.
   *
   * @param isRegex whether to leave the escapes of letters to the regular expression
   */
  String string(boolean isRegex) {
    int start = position;
    char quote = text.charAt(position++);
    StringBuilder content = new StringBuilder();
    while (peek() != quote) {
      if (isAtEnd()) {
        throw errorAt(start, "unterminated string");
      }
      char c = text.charAt(position++);
      content.append(c == '\\' ? escape(isRegex) : c);
    }
    position++;
    String string = content.toString();
    if (!JsonStrings.isUnicode(string)) {
      throw errorAt(start, "unpaired surrogate");
    }
    return string;
  }

  /** Reads what follows a backslash. If that is no escape, the backslash stands for itself. */
  private char escape(boolean isRegex) {
    if (accept("u")) {
      int end = position + UNICODE_ESCAPE_DIGITS;
      String digits = takeWhile(c -> position < end && HexFormat.isHexDigit(c));
      if (position < end) {
        throw error("expected a hexadecimal digit");
      }
      return (char) HexFormat.fromHexDigits(digits);
    }
    int escaped = peek() == '\'' || peek() == '/' ? peek() : JsonStrings.unescape(peek());
    if (escaped < 0 || (isRegex && Character.isLetter(peek()))) {
      return '\\';
    }
    position++;
    return (char) escaped;
  }

  JsonException error(String reason) {
    return errorAt(position, reason);
  }

  JsonException errorAt(int index, String reason) {
    return new JsonException(
        "invalid JSON path at position " + (text.codePointCount(0, index) + 1) + ": " + reason);
  }
}
