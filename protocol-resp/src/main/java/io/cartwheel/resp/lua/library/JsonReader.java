package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.lua.Varargs;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** {@code cjson.decode}. Strings are any bytes, and numbers whatever C reads as one. */
final class JsonReader {
  /** What may follow a backslash, and what that stands for. */
  static final String ESCAPES = "\"\\/bfnrt";

  static final String ESCAPED = "\"\\/\b\f\n\r\t";

  private static final Pattern NUMBER =
      Pattern.compile("(?i)[+-]?(?:0x[\\da-f]++|\\d++\\.?\\d*+(?:e[+-]?\\d++)?|inf(?:inity)?|nan)");
  private static final int UNIT_CHARS = 6;

  /** Named as errors call them. */
  private enum Token {
    T_OBJ_BEGIN,
    T_OBJ_END,
    T_ARR_BEGIN,
    T_ARR_END,
    T_COLON,
    T_COMMA,
    T_STRING,
    T_NUMBER,
    T_BOOLEAN,
    T_NULL,
    T_END
  }

  private final Sandbox sandbox;
  private final String text;
  private final int maxDepth;
  private int at;

  /** Of the latest token: what was wanted, where it begins, and what it stands for. */
  private String expected = "";

  private int start;
  private LuaValue scalar = NIL;

  private JsonReader(Passed in) {
    sandbox = in.sandbox();
    text = in.text(1);
    maxDepth = JsonSettings.of(in).decodeDepth;
  }

  static Varargs decode(Passed in) {
    in.check(in.count() == 1, 1, "expected 1 argument");
    JsonReader reader = new JsonReader(in);
    LuaValue value = reader.value(reader.next("value"), 1);
    reader.require(Token.T_END, reader.next("the end"));
    return value;
  }

  private LuaValue value(Token token, int depth) {
    return switch (token) {
      case T_STRING, T_NUMBER, T_BOOLEAN, T_NULL -> scalar;
      case T_OBJ_BEGIN, T_ARR_BEGIN -> table(token == Token.T_OBJ_BEGIN, depth);
      default -> throw found(token.name(), start);
    };
  }

  private LuaValue table(boolean isObject, int depth) {
    if (depth > maxDepth) {
      throw sandbox.error(
          "Found too many nested data structures (" + depth + ") at character " + at);
    }
    LuaTable table = sandbox.table();
    Token end = isObject ? Token.T_OBJ_END : Token.T_ARR_END;
    for (int index = 1; ; index++) {
      Token token = next(isObject ? "object key string" : "value");
      if (token == end && index == 1) {
        return table;
      }
      LuaValue key = isObject ? scalar : valueOf(index);
      if (isObject) {
        require(Token.T_STRING, token);
        require(Token.T_COLON, next("colon"));
        token = next("value");
      }
      sandbox.put(table, key, value(token, depth + 1));
      token = next(isObject ? "comma or object end" : "comma or array end");
      if (token == end) {
        return table;
      }
      require(Token.T_COMMA, token);
    }
  }

  private Token next(String wanted) {
    expected = wanted;
    while (" \t\r\n".indexOf(charAt(at)) >= 0) {
      sandbox.meter().onWork(1);
      at++;
    }
    start = at;
    return switch (charAt(at++)) {
      case 0 -> Token.T_END;
      case '{' -> Token.T_OBJ_BEGIN;
      case '}' -> Token.T_OBJ_END;
      case '[' -> Token.T_ARR_BEGIN;
      case ']' -> Token.T_ARR_END;
      case ':' -> Token.T_COLON;
      case ',' -> Token.T_COMMA;
      case '"' -> string();
      default -> word();
    };
  }

  private Token word() {
    if (takes("true", LuaValue.TRUE) || takes("false", LuaValue.FALSE)) {
      return Token.T_BOOLEAN;
    }
    if (takes("null", LuaValue.NULL)) {
      return Token.T_NULL;
    }
    Matcher number = NUMBER.matcher(text).region(start, text.length());
    scalar = number.lookingAt() ? Coercion.number(valueOf(number.group())) : NIL;
    if (scalar.isNil()) {
      throw found(charAt(start) == '-' ? "invalid number" : "invalid token", start);
    }
    at = number.end();
    return Token.T_NUMBER;
  }

  private boolean takes(String word, LuaValue value) {
    at = start + word.length();
    scalar = value;
    return text.startsWith(word, start);
  }

  private Token string() {
    MeteredBytes out = new MeteredBytes(sandbox.meter());
    int copied = at;
    while (charAt(at) != '"') {
      if (charAt(at) == 0) {
        throw found("unexpected end of string", at);
      }
      if (charAt(at) == '\\') {
        out.add(text.substring(copied, at)).add(escaped());
        copied = at;
      } else {
        at++;
      }
    }
    scalar = out.add(text.substring(copied, at++)).toLua();
    return Token.T_STRING;
  }

  private String escaped() {
    if (charAt(at + 1) != 'u') {
      int escape = ESCAPES.indexOf(charAt(at + 1));
      if (escape < 0) {
        throw found("invalid escape code", at);
      }
      at += 2;
      return ESCAPED.substring(escape, escape + 1);
    }
    char first = unit(at);
    String units = Character.isSurrogate(first) ? "" + first + unit(at + UNIT_CHARS) : "" + first;
    if (units.codePointCount(0, units.length()) != 1) {
      throw found("invalid unicode escape code", at);
    }
    at += UNIT_CHARS * units.length();
    return new String(units.getBytes(UTF_8), ISO_8859_1);
  }

  private char unit(int from) {
    if (charAt(from) != '\\'
        || charAt(from + 1) != 'u'
        || !IntStream.range(from + 2, from + UNIT_CHARS)
            .allMatch(i -> HexFormat.isHexDigit(charAt(i)))) {
      throw found("invalid unicode escape code", at);
    }
    return (char) HexFormat.fromHexDigits(text, from + 2, from + UNIT_CHARS);
  }

  private char charAt(int index) {
    return index < text.length() ? text.charAt(index) : 0;
  }

  private void require(Token wanted, Token token) {
    if (token != wanted) {
      throw found(token.name(), start);
    }
  }

  private ScriptError found(String what, int index) {
    return sandbox.error(
        "Expected " + expected + " but found " + what + " at character " + (index + 1));
  }
}
