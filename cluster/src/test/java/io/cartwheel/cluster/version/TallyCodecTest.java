package io.cartwheel.cluster.version;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The short paths for small integers agree with {@link BigDecimal} at every boundary. */
class TallyCodecTest {

  private static List<BigDecimal> numbers() {
    List<BigDecimal> numbers = new ArrayList<>();
    for (int exponent = 0; exponent < 72; exponent++) {
      for (BigInteger base : List.of(BigInteger.TWO, BigInteger.TEN)) {
        for (long offset = -1; offset <= 1; offset++) {
          BigInteger digits = base.pow(exponent).add(BigInteger.valueOf(offset));
          numbers.add(new BigDecimal(digits));
          numbers.add(new BigDecimal(digits.negate()));
          numbers.add(new BigDecimal(digits.negate(), 3));
        }
      }
    }
    return numbers;
  }

  @Test
  void sums_areStoredInTwosComplement_andAreReadOrSkipped() {
    for (BigDecimal sum : numbers()) {
      Tally.Moment moment = new Tally.Moment(5, 6);
      Tally tally =
          new Tally(moment, new Tally.Folded(3, 4, sum), List.of(new Tally.Chain(moment, 9, sum)));
      ByteWriter out = new ByteWriter();
      TallyCodec.write(out, tally);
      byte[] bytes = out.toByteArray();

      byte[] last =
          new ByteWriter()
              .writeVarint(sum.scale())
              .writeBytes(sum.unscaledValue().toByteArray())
              .toByteArray();
      assertArrayEquals(last, Arrays.copyOfRange(bytes, bytes.length - last.length, bytes.length));
      assertEquals(tally, TallyCodec.read(new ByteReader(bytes)));
      ByteReader skipped = new ByteReader(bytes);
      TallyCodec.skip(skipped);
      assertEquals(0, skipped.remaining());
    }
  }

  @Test
  void decimalText_isParsedExactly() {
    for (BigDecimal number : numbers()) {
      assertEquals(number, Notation.DECIMAL.parse(number.toPlainString().getBytes(US_ASCII)));
    }
    for (String text : List.of("-", "--1", "1-", "1x", " 1")) {
      assertNull(Notation.DECIMAL.parse(text.getBytes(US_ASCII)), text);
    }
  }
}
