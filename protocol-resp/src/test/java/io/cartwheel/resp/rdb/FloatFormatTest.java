package io.cartwheel.resp.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FloatFormatTest {
  /** The oracle rounds exact decimals, and compares them with the midpoints to both neighbours. */
  @ParameterizedTest
  @CsvSource({"HALF, 0x7bff", "BFLOAT16, 0x7f7f"})
  void everyFloatOf16Bits_getsTheFewestDigitsThatIdentifyIt(FloatFormat format, int largestBits) {
    for (int bits = 1; bits < largestBits; bits++) {
      double value = format.valueOf(bits);
      double below = (format.valueOf(bits - 1) + value) / 2;
      double above = (format.valueOf(bits + 1) + value) / 2;
      BigDecimal exact = new BigDecimal(value);
      int digits = 0;
      double decimal;
      do {
        decimal = exact.round(new MathContext(++digits, RoundingMode.HALF_EVEN)).doubleValue();
      } while (bits % 2 == 0
          ? decimal < below || decimal > above
          : decimal <= below || decimal >= above);

      assertEquals(decimal, format.shortest(value));
      assertEquals(-decimal, format.shortest(-value));
    }
  }
}
