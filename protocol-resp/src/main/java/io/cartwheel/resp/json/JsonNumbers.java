package io.cartwheel.resp.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.core.io.NumberInput;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * Numbers as Redis keeps them: a {@code Long}, a {@code BigInteger} for the rest of the unsigned
 * 64-bit range, and otherwise a {@code Double}.
 */
public final class JsonNumbers {
  static final int STEPS_PER_CONVERSION = 32;

  /** Any integer of so many characters fits into a long. */
  private static final int SAFE_LENGTH = 18;

  /** Between these powers of ten, Redis prints a double without an exponent. */
  private static final int MIN_PLAIN_EXPONENT = -5;

  private static final int MAX_PLAIN_EXPONENT = 15;

  private JsonNumbers() {}

  /** The value of a valid JSON number; infinite if it is out of range. */
  static Number parse(String text, boolean isInteger) {
    if (isInteger && text.length() <= SAFE_LENGTH) {
      return Long.parseLong(text);
    }
    Number integer = isInteger ? narrow(new BigInteger(text)) : null;
    return integer != null ? integer : Double.valueOf(NumberInput.parseDouble(text, true));
  }

  /** Null if it needs more than 64 bits. */
  private static @Nullable Number narrow(BigInteger integer) {
    if (integer.bitLength() < Long.SIZE) {
      return integer.longValue();
    }
    return integer.bitLength() == Long.SIZE && integer.signum() > 0 ? integer : null;
  }

  /** The canonical text. A double has its shortest digits, and a fraction or an exponent. */
  public static byte[] format(Number number) {
    return (number instanceof Double real ? formatDouble(real) : number.toString())
        .getBytes(US_ASCII);
  }

  private static String formatDouble(double value) {
    String text = Double.toString(value);
    int mark = text.indexOf('E');
    if (mark < 0) {
      return text;
    }
    int exponent = Integer.parseInt(text, mark + 1, text.length(), 10);
    String shortest = text.replace(".0E", "E");
    if (exponent < MIN_PLAIN_EXPONENT || exponent > MAX_PLAIN_EXPONENT) {
      return shortest.replace('E', 'e');
    }
    String plain = new BigDecimal(shortest).toPlainString();
    return plain.contains(".") ? plain : plain + ".0";
  }

  /** Compares two integers exactly, and other numbers as doubles. */
  public static int compare(Number a, Number b) {
    // Adding 0 turns -0 into 0.
    return areIntegers(a, b)
        ? widen(a).compareTo(widen(b))
        : Double.compare(a.doubleValue() + 0.0, b.doubleValue() + 0.0);
  }

  public static Number add(Number a, Number b) {
    return areIntegers(a, b)
        ? checked(widen(a).add(widen(b)))
        : checked(a.doubleValue() + b.doubleValue());
  }

  public static Number multiply(Number a, Number b) {
    return areIntegers(a, b)
        ? checked(widen(a).multiply(widen(b)))
        : checked(a.doubleValue() * b.doubleValue());
  }

  public static Number power(Number base, Number exponent) {
    if (!areIntegers(base, exponent) || exponent.doubleValue() < 0) {
      return checked(StrictMath.pow(base.doubleValue(), exponent.doubleValue()));
    }
    // Beyond 64, all bases but -1, 0 and 1 overflow, and for those only the parity matters.
    int times =
        exponent.doubleValue() > Long.SIZE
            ? Long.SIZE + (exponent.intValue() & 1)
            : exponent.intValue();
    return checked(widen(base).pow(times));
  }

  private static boolean areIntegers(Number a, Number b) {
    return !(a instanceof Double || b instanceof Double);
  }

  private static BigInteger widen(Number integer) {
    return integer instanceof BigInteger wide ? wide : BigInteger.valueOf(integer.longValue());
  }

  private static Number checked(BigInteger result) {
    Number integer = narrow(result);
    if (integer == null) {
      throw new JsonException("numeric overflow");
    }
    return integer;
  }

  private static Number checked(double result) {
    if (!Double.isFinite(result)) {
      throw new JsonException("result is not a number");
    }
    return result;
  }
}
