package io.cartwheel.resp.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RedisNumbersTest {
  @Test
  void format_ofFractions_givesTheDigitsThatTheSearchFinds() {
    long seed = Long.getLong("seed", System.nanoTime());
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 10_000; i++) {
      double power = Math.scalb(1.0, random.nextInt(-12, 53));
      double decimal = random.nextInt(1_000_000) / Math.pow(10, random.nextInt(9));
      for (double value :
          new double[] {power, Math.nextDown(power), power * random.nextDouble(), decimal}) {
        if (value != Math.rint(value)) {
          assertEquals(RedisNumbers.bySearch(value), RedisNumbers.format(value), "-Dseed=" + seed);
        }
      }
    }
  }

  @Test
  void format_ofWholeNumbers_hasNoExponentWhileTheyFitALong() {
    assertEquals("1700000000000", RedisNumbers.format(1.7e12));
    assertEquals("-4611686018427387904", RedisNumbers.format(-0x1p62));
    assertEquals("1e+19", RedisNumbers.format(1e19));
  }

  @Test
  void parseDouble_ofPlainDecimals_roundsAsTheLibraryDoes() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      String digits = "00" + (random.nextLong() >>> random.nextInt(1, 64));
      int point = random.nextInt(3, digits.length() + 1);
      String text = digits.substring(random.nextInt(3), point) + "." + digits.substring(point);

      assertEquals(
          Double.parseDouble(text),
          RedisNumbers.parseDouble(text.getBytes(ISO_8859_1)).orElseThrow(),
          text);
    }
  }

  @Test
  void parseDouble_refusesWhatOnlyJavaReads_andWhatIsOutOfRange() {
    for (String text :
        List.of("", " 1", "1 ", "1d", ".", "1.2.3", "NaN", "0x", "1e999", "1e-999", "1\0")) {
      assertTrue(RedisNumbers.parseDouble(text.getBytes(ISO_8859_1)).isEmpty(), text);
    }
    assertEquals(29, RedisNumbers.parseDouble("0x1d".getBytes(ISO_8859_1)).orElseThrow());
    assertEquals(0, RedisNumbers.parseDouble("0.0e999".getBytes(ISO_8859_1)).orElseThrow());
  }
}
