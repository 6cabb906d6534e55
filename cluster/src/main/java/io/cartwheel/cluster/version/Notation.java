package io.cartwheel.cluster.version;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** How the values of counters stand for numbers. All nodes must get the same results. */
public interface Notation {
  /** As text: that of strings and of the fields of hashes. */
  Notation DECIMAL = new Decimal();

  /**
   * The exact number, with a scale of 0 or more; null if the value is none that can be added to.
   */
  @Nullable BigDecimal parse(byte[] value);

  /** The value nearest to the number. */
  byte[] format(BigDecimal number);

  /** Digits, perhaps with a sign, a point and an exponent. */
  final class Decimal implements Notation {
    /** Limits text and exponent, and with them a tally; there is room for every double. */
    static final int MAX_DIGITS = 400;

    /** So many digits always fit a {@code long}. */
    static final int LONG_DIGITS = 18;

    private Decimal() {}

    @Override
    public @Nullable BigDecimal parse(byte[] value) {
      if (value.length == 0 || value.length > MAX_DIGITS) {
        return null;
      }
      BigDecimal small = smallInteger(value);
      if (small != null) {
        return small;
      }
      // Whatever gets an expiry comes here, and should not cost an exception.
      for (byte b : value) {
        if ("0123456789-+.eE".indexOf(b) < 0) {
          return null;
        }
      }
      try {
        BigDecimal number = new BigDecimal(new String(value, ISO_8859_1));
        return Math.abs((long) number.scale()) > MAX_DIGITS
            ? null
            : number.setScale(Math.max(0, number.scale()));
      } catch (NumberFormatException e) {
        return null;
      }
    }

    /** Nearly all counters are such, and need no text parser; null for any other value. */
    private static @Nullable BigDecimal smallInteger(byte[] value) {
      int first = value[0] == '-' ? 1 : 0;
      if (value.length == first || value.length - first > LONG_DIGITS) {
        return null;
      }
      long number = 0;
      for (int i = first; i < value.length; i++) {
        if (value[i] < '0' || value[i] > '9') {
          return null;
        }
        number = 10 * number + (value[i] - '0');
      }
      return BigDecimal.valueOf(first == 0 ? number : -number);
    }

    @Override
    public byte[] format(BigDecimal number) {
      return number.stripTrailingZeros().toPlainString().getBytes(ISO_8859_1);
    }
  }
}
