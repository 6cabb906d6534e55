package io.cartwheel.resp.lua;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.RedisNumbers;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/** Lua 5.1's conversions between strings and numbers. */
public final class Coercion {
  /** A longer string is no number: it would take long to find out. */
  private static final int MAX_NUMERAL_BYTES = 512;

  private static final Pattern NAN = Pattern.compile("(?i)[+-]?nan");

  private Coercion() {}

  /** Of a string or a number. */
  public static LuaString string(LuaValue value) {
    return value instanceof LuaString string ? string : valueOf(text(value));
  }

  /** As {@code tostring} shows a value that has no metatable. */
  public static String text(LuaValue value) {
    if (value instanceof LuaString) {
      return value.toString();
    } else if (value instanceof LuaNumber number) {
      return Numerals.general(number.value(), Numerals.LUA_DIGITS);
    } else if (value.isNil() || value.isBoolean()) {
      return value.isNil() ? "nil" : Boolean.toString(value.isTrue());
    }
    return value.typeName()
        + (value == LuaValue.NULL ? ": (nil)" : ": 0x" + Integer.toHexString(value.hashCode()));
  }

  /** The number that a value is or spells; else nil. */
  public static LuaValue number(LuaValue value) {
    if (!(value instanceof LuaString string) || string.length() > MAX_NUMERAL_BYTES) {
      return value instanceof LuaNumber ? value : NIL;
    }
    String text = numeral(string);
    if (text.isEmpty()) {
      return NIL;
    }
    OptionalDouble number = RedisNumbers.parseDoubleLoosely(text.getBytes(ISO_8859_1), 0);
    if (number.isPresent()) {
      return valueOf(number.getAsDouble());
    }
    return NAN.matcher(text).matches()
        ? valueOf(text.startsWith("-") ? Numerals.NEGATIVE_NAN : Double.NaN)
        : NIL;
  }

  /** What C reads of a string as a number: up to a zero byte, without the space around it. */
  public static String numeral(LuaString string) {
    String text = cString(string);
    int from = 0;
    int to = text.length();
    while (from < to && isSpace(text.charAt(from))) {
      from++;
    }
    while (from < to && isSpace(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  /** Up to the first zero byte, where functions that are written in C take a string to end. */
  public static String cString(LuaString string) {
    String text = string.toString();
    int end = text.indexOf(0);
    return end < 0 ? text : text.substring(0, end);
  }

  public static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }
}
