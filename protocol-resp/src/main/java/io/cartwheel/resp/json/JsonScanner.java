package io.cartwheel.resp.json;

/** Finds the ends of values in canonical text, by matching quotes and brackets. */
final class JsonScanner {
  private JsonScanner() {}

  /** The offset after the value that begins at {@code from}; not for a number that is the root. */
  static int endOfValue(byte[] text, int from) {
    return endOfValue(text, from, Integer.MAX_VALUE);
  }

  /** The same, but it may give up at the offset {@code limit}, and then returns a greater one. */
  static int endOfValue(byte[] text, int from, int limit) {
    int at = from + 1;
    if (text[from] == '"') {
      return endOfString(text, from, limit);
    } else if (levelChange(text[from]) == 0) {
      while (text[at] != ',' && !isClosing(text[at])) {
        at++;
      }
      return at;
    }
    for (int level = 1;
        level > 0 && at <= limit;
        at = text[at] == '"' ? endOfString(text, at, limit) : at + 1) {
      level += levelChange(text[at]);
    }
    return at;
  }

  static int endOfString(byte[] text, int quote) {
    return endOfString(text, quote, Integer.MAX_VALUE);
  }

  private static int endOfString(byte[] text, int quote, int limit) {
    int at = quote + 1;
    for (byte b = text[at]; b != '"' && at < limit; b = text[++at]) {
      if (b == '\\') {
        at++;
      }
    }
    return at + 1;
  }

  static int levelChange(byte b) {
    return b == '{' || b == '[' ? 1 : isClosing(b) ? -1 : 0;
  }

  static boolean isClosing(byte b) {
    return b == '}' || b == ']';
  }
}
