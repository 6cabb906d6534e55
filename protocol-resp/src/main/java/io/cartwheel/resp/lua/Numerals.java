package io.cartwheel.resp.lua;

import io.cartwheel.resp.protocol.RedisNumbers;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Numbers as C's {@code printf} writes them; Java's own formats round twice. */
public final class Numerals {
  /** Of a number that Lua turns into a string. */
  public static final int LUA_DIGITS = 14;

  /** What x86-64 makes of {@code 0/0}. */
  static final double NEGATIVE_NAN = Double.longBitsToDouble(0xfff8L << 48);

  private Numerals() {}

  /** As Redis 7.2 passes a number to a command: the fewest digits that read back the same. */
  public static String shortest(double value) {
    return Double.isFinite(value) ? RedisNumbers.format(value == 0 ? 0 : value) : notFinite(value);
  }

  /** {@code %.<digits>g} */
  public static String general(double value, int digits) {
    if (!Double.isFinite(value)) {
      return notFinite(value);
    }
    if (value == Math.rint(value) && Math.abs(value) < 1e18) {
      String whole = Long.toString(Math.abs((long) value));
      if (whole.length() <= Math.max(1, digits)) {
        return sign(value) + whole;
      }
    }
    BigDecimal rounded = rounded(value, Math.max(1, digits)).stripTrailingZeros();
    int exponent = rounded.precision() - rounded.scale() - 1;
    return exponent < -4 || exponent >= Math.max(1, digits)
        ? scientific(rounded, rounded.precision() - 1)
        : rounded.toPlainString();
  }

  /** {@code %.<decimals>f} */
  public static String fixed(double value, int decimals) {
    return Double.isFinite(value)
        ? sign(value)
            + new BigDecimal(Math.abs(value))
                .setScale(decimals, RoundingMode.HALF_EVEN)
                .toPlainString()
        : notFinite(value);
  }

  /** {@code %.<decimals>e} */
  public static String scientific(double value, int decimals) {
    return Double.isFinite(value)
        ? sign(value) + scientific(rounded(Math.abs(value), decimals + 1), decimals)
        : notFinite(value);
  }

  private static String scientific(BigDecimal rounded, int decimals) {
    int exponent = rounded.precision() - rounded.scale() - 1;
    return rounded
            .movePointLeft(exponent)
            .setScale(decimals, RoundingMode.UNNECESSARY)
            .toPlainString()
        + (exponent < 0 ? "e-" : "e+")
        + (Math.abs(exponent) < 10 ? "0" : "")
        + Math.abs(exponent);
  }

  private static String notFinite(double value) {
    return sign(value) + (Double.isNaN(value) ? "nan" : "inf");
  }

  /** Zero and NaN have one too. */
  private static String sign(double value) {
    return Double.doubleToRawLongBits(value) < 0 ? "-" : "";
  }

  private static BigDecimal rounded(double value, int digits) {
    return new BigDecimal(value).round(new MathContext(digits, RoundingMode.HALF_EVEN));
  }

  /** C's {@code pow}, which has a result in a few cases where Java's has none. */
  public static double power(double base, double exponent) {
    return base == 1 || (base == -1 && Double.isInfinite(exponent)) ? 1 : Math.pow(base, exponent);
  }

  /** C's cast to {@code long} on x86-64: what does not fit becomes the least. */
  public static long signed(double value) {
    return value < 0x1p63 ? (long) value : Long.MIN_VALUE;
  }

  /** C's cast to {@code unsigned long}. */
  public static long unsigned(double value) {
    return value < 0x1p63 ? (long) value : signed(value - 0x1p63) + Long.MIN_VALUE;
  }

  /** C's cast from {@code unsigned long}. */
  public static double ofUnsigned(long bits) {
    return bits >= 0 ? (double) bits : 2.0 * (bits >>> 1 | (bits & 1));
  }
}
