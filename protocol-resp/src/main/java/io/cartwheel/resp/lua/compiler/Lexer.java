package io.cartwheel.resp.lua.compiler;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.RedisNumbers;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The tokens of a source (reference manual, 2.1), with one token of look-ahead. */
final class Lexer {
  /** So deep blocks and expressions may nest, as in Lua. */
  static final int MAX_DEPTH = 200;

  static final String NAME = "<name>";
  static final String NUMBER = "<number>";
  static final String STRING = "<string>";
  static final String EOF = "<eof>";

  private static final Set<String> KEYWORDS =
      Set.of(
          ("and break do else elseif end false for function if in local nil not or repeat return"
                  + " then true until while")
              .split(" "));

  private static final String ESCAPES = "abfnrtv";
  private static final String ESCAPED = "\007\b\f\n\r\t\013";
  private static final int END = -1;

  /**
   * @param kind a keyword, a symbol, or one of the constants above
   * @param text as an error message shows it
   * @param value the Double or String of a literal
   */
  record Token(String kind, String text, Object value) {
    Token(String kind, String text) {
      this(kind, text, text);
    }
  }

  private final String source;
  private int at;
  private int line = 1;
  private int previousLine = 1;
  private int depth;
  private Token token;
  private @Nullable Token ahead;

  Lexer(String source, int depth) {
    this.depth = depth;
    this.source = source;
    this.token = scan();
  }

  String kind() {
    return token.kind;
  }

  boolean is(String kind) {
    return token.kind.equals(kind);
  }

  boolean isFollowedBy(String kind) {
    if (ahead == null) {
      ahead = scan();
    }
    return ahead.kind.equals(kind);
  }

  /** Of the current token. */
  int line() {
    return line;
  }

  /** Of the token that was taken last. */
  int previousLine() {
    return previousLine;
  }

  Token take() {
    Token taken = token;
    previousLine = line;
    token = ahead == null ? scan() : ahead;
    ahead = null;
    return taken;
  }

  boolean accept(String kind) {
    boolean isThere = is(kind);
    if (isThere) {
      take();
    }
    return isThere;
  }

  Token expect(String kind) {
    if (!is(kind)) {
      throw error("'" + kind + "' expected");
    }
    return take();
  }

  String expectName() {
    return expect(NAME).text;
  }

  void expectClosing(String closing, String opening, int openingLine) {
    if (!is(closing) && openingLine != line) {
      throw error(
          "'" + closing + "' expected (to close '" + opening + "' at line " + openingLine + ")");
    }
    expect(closing);
  }

  /** A block or an expression begins. */
  void descend() {
    if (++depth > MAX_DEPTH) {
      throw new SyntaxError(line, "chunk has too many syntax levels");
    }
  }

  void ascend() {
    depth--;
  }

  SyntaxError error(String reason) {
    return error(reason, token.text);
  }

  /** Lua shows a token up to its first zero byte. */
  private SyntaxError error(String reason, CharSequence near) {
    return new SyntaxError(line, reason + " near '" + near.toString().split("\0", 2)[0] + "'");
  }

  private Token scan() {
    skipSpaceAndComments();
    int c = peek(0);
    if (c == END) {
      return new Token(EOF, EOF);
    } else if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
      return number();
    } else if (isLetter(c)) {
      String word = restOfWord(at);
      return new Token(KEYWORDS.contains(word) ? word : NAME, word);
    } else if (c == '"' || c == '\'') {
      return quotedString();
    } else if (c == '[' && (peek(1) == '[' || peek(1) == '=')) {
      return longString("string");
    }
    int length = 1;
    if (c == '.' && peek(1) == '.') {
      length = peek(2) == '.' ? 3 : 2;
    } else if (peek(1) == '=' && "=~<>".indexOf(c) >= 0) {
      length = 2;
    }
    String symbol = source.substring(at, at + length);
    at += length;
    return new Token(symbol, c < ' ' || c == 0x7f ? "char(" + c + ")" : symbol);
  }

  private void skipSpaceAndComments() {
    while (true) {
      int c = peek(0);
      if (isLineBreak(c)) {
        skipLineBreak();
      } else if (c == ' ' || (c >= '\t' && c <= '\f')) {
        at++;
      } else if (c == '-' && peek(1) == '-') {
        at += 2;
        skipComment();
      } else {
        return;
      }
    }
  }

  private void skipComment() {
    if (peek(0) == '[' && peek(1 + bracketLevel()) == '[') {
      longString("comment");
    } else {
      while (peek(0) != END && !isLineBreak(peek(0))) {
        at++;
      }
    }
  }

  /** CR LF and LF CR are one break. */
  private void skipLineBreak() {
    at += isLineBreak(peek(1)) && peek(1) != peek(0) ? 2 : 1;
    line++;
  }

  private Token number() {
    int from = at;
    while (isDigit(peek(0)) || peek(0) == '.') {
      at++;
    }
    if ((peek(0) == 'e' || peek(0) == 'E') && (peek(1) == '+' || peek(1) == '-')) {
      at += 2;
    }
    String text = restOfWord(from);
    double value =
        RedisNumbers.parseDoubleLoosely(text.getBytes(ISO_8859_1), 0)
            .orElseThrow(() -> error("malformed number", text));
    return new Token(NUMBER, text, value);
  }

  private String restOfWord(int from) {
    while (isLetter(peek(0)) || isDigit(peek(0))) {
      at++;
    }
    return source.substring(from, at);
  }

  private Token quotedString() {
    char quote = source.charAt(at++);
    StringBuilder text = new StringBuilder().append(quote);
    while (peek(0) != quote) {
      if (peek(0) == END || isLineBreak(peek(0))) {
        throw error("unfinished string", peek(0) == END ? EOF : text);
      }
      char c = source.charAt(at++);
      text.append(c == '\\' && peek(0) != END ? escaped(text) : c);
    }
    at++;
    return new Token(STRING, text.toString() + quote, text.substring(1));
  }

  private char escaped(CharSequence before) {
    if (isLineBreak(peek(0))) {
      skipLineBreak();
      return '\n';
    }
    if (!isDigit(peek(0))) {
      char c = source.charAt(at++);
      return ESCAPES.indexOf(c) < 0 ? c : ESCAPED.charAt(ESCAPES.indexOf(c));
    }
    int code = 0;
    for (int digits = 0; digits < 3 && isDigit(peek(0)); digits++) {
      code = 10 * code + source.charAt(at++) - '0';
    }
    if (code > 0xff) {
      throw error("escape sequence too large", before);
    }
    return (char) code;
  }

  private Token longString(String what) {
    String level = "=".repeat(bracketLevel());
    if (peek(1 + level.length()) != '[') {
      throw error("invalid long string delimiter", "[" + level);
    }
    at += level.length() + 2;
    if (isLineBreak(peek(0))) {
      skipLineBreak();
    }
    String closing = "]" + level + "]";
    StringBuilder value = new StringBuilder();
    while (!source.startsWith(closing, at)) {
      if (peek(0) == END) {
        throw error("unfinished long " + what, EOF);

      } else if (isLineBreak(peek(0))) {
        skipLineBreak();
        value.append('\n');
      } else {
        value.append(source.charAt(at++));
      }
    }
    at += closing.length();
    return new Token(STRING, "[" + level + "[" + value + closing, value.toString());
  }

  /** How many equals signs follow the current character. */
  private int bracketLevel() {
    int level = 0;
    while (peek(1 + level) == '=') {
      level++;
    }
    return level;
  }

  private int peek(int offset) {
    return at + offset < source.length() ? source.charAt(at + offset) : END;
  }

  private static boolean isLineBreak(int c) {
    return c == '\n' || c == '\r';
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  }
}
