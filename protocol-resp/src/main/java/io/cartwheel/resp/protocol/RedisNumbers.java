package io.cartwheel.resp.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Numbers as Redis reads and writes them. */
public final class RedisNumbers {
  private static final int MAX_LONG_DIGITS = 19;

  /** Up to here Redis writes a whole double as an integer. */
  private static final double MAX_WHOLE = 0x1p62;

  private static final int FRACTION_BITS = 52;

  /** From here on a double has at most 60 bits after the point: five times those fit a long. */
  private static final double MIN_FIXED_POINT = 0x1p-8;

  /** Every decimal of so many digits survives the way through a normal double. */
  private static final int SAFE_DIGITS = 15;

  /** What C's {@code strtod} reads, but for NaN. */
  private static final Pattern FLOAT =
      Pattern.compile(
          "(?i)\\s*+[+-]?(?:(?<decimal>\\d++\\.?\\d*+|\\.\\d++)(?:e[+-]?\\d++)?"
              + "|0x(?<hex>[\\da-f]++\\.?[\\da-f]*+|\\.[\\da-f]++)(?<power>p[+-]?\\d++)?"
              + "|inf|infinity)");

  private RedisNumbers() {}

  /** {@link #parseLong(byte[], int, int)} of all bytes. */
  public static OptionalLong parseLong(byte[] bytes) {
    return parseLong(bytes, 0, bytes.length);
  }

  /**
   * A 64-bit integer in the one form that Redis's {@code string2ll} takes: no plus, no leading
   * zero, no space, no minus zero.
   *
   * @return empty if it is anything else
   */
  public static OptionalLong parseLong(byte[] bytes, int from, int to) {
    int at = from;
    boolean negative = at < to && bytes[at] == '-';
    if (negative) {
      at++;
    }
    int digits = to - at;
    if (digits < 1 || digits > MAX_LONG_DIGITS) {
      return OptionalLong.empty();
    }
    if (bytes[at] == '0') {
      return digits == 1 && !negative ? OptionalLong.of(0) : OptionalLong.empty();
    }
    long value = 0;
    for (; at < to; at++) {
      int digit = bytes[at] - '0';
      if (digit < 0 || digit > 9) {
        return OptionalLong.empty();
      }
      value = value * 10 + digit;
    }
    if (negative) {
      // 19 digits do not wrap past all negative numbers: a negative one here is 2^63 or more.
      return value >= 0 || value == Long.MIN_VALUE ? OptionalLong.of(-value) : OptionalLong.empty();
    }
    return value >= 0 ? OptionalLong.of(value) : OptionalLong.empty();
  }

  /**
   * A double as Redis takes it for a score: decimal, hexadecimal or infinite, with nothing around
   * it.
   *
   * @return empty for anything else, for NaN, and for what rounds to infinity or to zero without
   *     being so
   */
  public static OptionalDouble parseDouble(byte[] bytes) {
    OptionalLong whole = parseLong(bytes);
    if (whole.isPresent()) {
      return OptionalDouble.of((double) whole.getAsLong());
    }
    double plain = parsePlain(bytes);
    if (!Double.isNaN(plain)) {
      return OptionalDouble.of(plain);
    }
    Matcher number = FLOAT.matcher(new String(bytes, ISO_8859_1));
    if (!number.matches() || bytes[0] <= ' ') {
      return OptionalDouble.empty();
    }
    double value = valueOf(number);
    boolean isOutOfRange =
        (value == 0 || Double.isInfinite(value))
            && mantissa(number).chars().anyMatch(c -> c != '0' && c != '.');
    return isOutOfRange ? OptionalDouble.empty() : OptionalDouble.of(value);
  }

  /**
   * A few digits, perhaps with a point among them; else NaN. They and the power of ten are exact,
   * so their quotient is rounded rightly (Clinger, "How to Read Floating Point Numbers Accurately",
   * 1990, section 5).
   */
  private static double parsePlain(byte[] bytes) {
    long digits = 0;
    long divisor = 0;
    for (int at = 0; at < bytes.length; at++) {
      int digit = bytes[at] - '0';
      if (at < SAFE_DIGITS && digit >= 0 && digit <= 9) {
        digits = digits * 10 + digit;
        divisor *= 10;
      } else if (bytes[at] == '.' && divisor == 0 && at > 0) {
        divisor = 1;
      } else {
        return Double.NaN;
      }
    }
    return bytes.length == 0 ? Double.NaN : (double) digits / Math.max(1, divisor);
  }

  /**
   * A double as Redis takes it for the bound of a range: there may be space before it, a zero byte
   * ends it, the empty text is 0, and no magnitude is refused.
   */
  public static OptionalDouble parseDoubleLoosely(byte[] bytes, int from) {
    int to = from;
    while (to < bytes.length && bytes[to] != 0) {
      to++;
    }
    OptionalLong whole = from == to ? OptionalLong.of(0) : parseLong(bytes, from, to);
    if (whole.isPresent()) {
      return OptionalDouble.of((double) whole.getAsLong());
    }
    Matcher number = FLOAT.matcher(new String(bytes, from, to - from, ISO_8859_1));
    return number.matches() ? OptionalDouble.of(valueOf(number)) : OptionalDouble.empty();
  }

  private static double valueOf(Matcher number) {
    String text = number.group();
    if (mantissa(number).isEmpty()) {
      return text.contains("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    boolean lacksPower = number.group("hex") != null && number.group("power") == null;
    return Double.parseDouble(lacksPower ? text + "p0" : text);
  }

  /** Empty for an infinity. */
  private static String mantissa(Matcher number) {
    String decimal = number.group("decimal");
    return decimal != null ? decimal : Objects.requireNonNullElse(number.group("hex"), "");
  }

  /**
   * As Redis 7.2 writes it: an integer if it is one, else the shortest decimal that reads back as
   * this double, laid out as Redis's {@code fpconv_dtoa} does.
   */
  public static String format(double value) {
    if (Double.isNaN(value)) {
      return "nan";
    }
    if (Double.isInfinite(value)) {
      return value > 0 ? "inf" : "-inf";
    }
    if (value == 0) {
      return 1 / value < 0 ? "-0" : "0";
    }
    double magnitude = Math.abs(value);
    if (magnitude <= MAX_WHOLE && value == Math.rint(value)) {
      return Long.toString((long) value);
    }
    String text =
        magnitude >= MIN_FIXED_POINT && magnitude <= MAX_WHOLE
            ? byFixedPoint(magnitude)
            : bySearch(magnitude);
    return value < 0 ? "-" + text : text;
  }

  /**
   * Makes one decimal after the other, until what is left is less than half the gap to the next
   * double (Steele and White, 1990). Each round multiplies by ten: by five, and by moving the
   * point.
   *
   * @param value not whole
   */
  private static String byFixedPoint(double value) {
    int point = FRACTION_BITS - Math.getExponent(value);
    long rest = (long) Math.scalb(value, point);
    long gap = 1;
    long digits = 0;
    for (int power = 0; ; power--) {
      long one = 1L << point;
      digits = 10 * digits + (rest >>> point);
      rest &= one - 1;
      if (2 * Math.min(rest, one - rest) < gap) {
        boolean roundsUp = 2 * rest > one || (2 * rest == one && digits % 2 == 1);
        return layOut(Long.toString(roundsUp ? digits + 1 : digits), power);
      }
      rest *= 5;
      gap *= 5;
      point--;
    }
  }

  /** For any positive double, but slow. */
  static String bySearch(double value) {
    BigDecimal shortest = shortest(value);
    return layOut(shortest.unscaledValue().toString(), -shortest.scale());
  }

  private static BigDecimal shortest(double value) {
    BigDecimal exact = new BigDecimal(value);
    for (int precision = value < Double.MIN_NORMAL ? 1 : SAFE_DIGITS; precision < 17; precision++) {
      BigDecimal rounded = exact.round(new MathContext(precision, RoundingMode.HALF_EVEN));
      if (rounded.doubleValue() == value) {
        return rounded.stripTrailingZeros();
      }
    }
    return exact.round(new MathContext(17, RoundingMode.HALF_EVEN)).stripTrailingZeros();
  }

  /** The number {@code digits * 10^power}. */
  private static String layOut(String digits, int power) {
    int count = digits.length();
    int exponent = power + count - 1;
    if (power >= 0 && Math.abs(exponent) < count + 7) {
      return digits + "0".repeat(power);
    }
    if (power < 0 && (power > -7 || Math.abs(exponent) < 4)) {
      int whole = count + power;
      return whole > 0
          ? digits.substring(0, whole) + "." + digits.substring(whole)
          : "0." + "0".repeat(-whole) + digits;
    }
    return digits.charAt(0)
        + (count > 1 ? "." + digits.substring(1) : "")
        + "e"
        + (exponent < 0 ? "-" : "+")
        + Math.abs(exponent);
  }
}
