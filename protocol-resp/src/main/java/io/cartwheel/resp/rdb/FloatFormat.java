package io.cartwheel.resp.rdb;

import java.math.BigDecimal;

/** The binary formats of floats in a {@link CborDocument}. */
enum FloatFormat {
  /** IEEE 754 binary16. */
  HALF(10, -14),
  /** The upper half of a {@link #SINGLE}. */
  BFLOAT16(7, Float.MIN_EXPONENT),
  SINGLE(23, Float.MIN_EXPONENT),
  DOUBLE(52, Double.MIN_EXPONENT);

  /** So many decimal digits identify any float of 16 bits. */
  private static final int MAX_SHORT_DIGITS = 5;

  private final int fractionBits;
  private final int minExponent;

  FloatFormat(int fractionBits, int minExponent) {
    this.fractionBits = fractionBits;
    this.minExponent = minExponent;
  }

  /** The format of IEEE 754 with 2, 4 or 8 bytes. */
  static FloatFormat ofWidth(int bytes) {
    return bytes == Double.BYTES ? DOUBLE : bytes == Float.BYTES ? SINGLE : HALF;
  }

  /** The exact value; not finite for an infinity or NaN. */
  double valueOf(long bits) {
    return switch (this) {
      case DOUBLE -> Double.longBitsToDouble(bits);
      case SINGLE -> Float.intBitsToFloat((int) bits);
      case BFLOAT16 -> Float.intBitsToFloat((int) bits << Short.SIZE);
      case HALF -> halfPrecision((int) bits);
    };
  }

  /** A sign, 5 bits of exponent with a bias of 15, and 10 of fraction. */
  private static double halfPrecision(int bits) {
    int exponent = (bits >> 10) & 31;
    double significand = (bits & 1_023) / 1_024.0 + (exponent > 0 ? 1 : 0);
    double magnitude =
        exponent == 31 ? Double.NaN : Math.scalb(significand, Math.max(1, exponent) - 15);
    return (bits >> 15) == 0 ? magnitude : -magnitude;
  }

  /** The decimal with the fewest digits that rounds to this finite value in this format. */
  double shortest(double value) {
    if (this == DOUBLE || value == 0) {
      return value;
    } else if (this == SINGLE) {
      return Double.parseDouble(Float.toString((float) value));
    }
    int magnitude = (int) Math.floor(Math.log10(Math.abs(value)));
    for (int digits = 1; digits <= MAX_SHORT_DIGITS; digits++) {
      int scale = digits - 1 - magnitude;
      long unscaled = (long) Math.rint(value * Math.pow(10, scale));
      double decimal = BigDecimal.valueOf(unscaled, scale).doubleValue();
      if (rounded(decimal) == value) {
        return decimal;
      }
    }
    return value;
  }

  private double rounded(double value) {
    int lowestBit = Math.max(Math.getExponent(value), minExponent) - fractionBits;
    return Math.scalb(Math.rint(Math.scalb(value, -lowestBit)), lowestBit);
  }
}
