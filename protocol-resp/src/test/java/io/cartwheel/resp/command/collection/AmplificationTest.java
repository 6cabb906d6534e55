package io.cartwheel.resp.command.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Short commands that would multiply something long take neither all memory nor all time. */
@Tag("long")
@Tag("simulation")
class AmplificationTest {
  private static final String LONG = "a".repeat(1 << 20);
  private final Console console = new Console();

  @BeforeEach
  void allowLongValues() {
    console.maxValueBytes = 2 << 20;
  }

  private void assertTooLarge(String line) {
    assertTrue(console.line(line).startsWith("-ERR transaction exceeds"));
  }

  private void assertTooSlow(String line) {
    assertTrue(console.line(line).startsWith("-ERR too large for one step: MATCH"));
  }

  @Test
  void longEntry_countsEachTimeItIsShown() {
    console.line("XADD s 1 f " + LONG);
    console.line("XGROUP CREATE s g 0");
    console.line("XREADGROUP GROUP g c STREAMS s >");
    String streams = " STREAMS" + " s".repeat(70) + " 0".repeat(70);
    assertTooLarge("XCLAIM s g c 0" + " 1".repeat(70) + " FORCE");
    assertTooLarge("XREAD" + streams);
    assertTooLarge("XREADGROUP GROUP g c" + streams);
  }

  @Test
  void longNameOfAGroupOrConsumer_countsForEachId() {
    console.line("XADD s 1 f v");
    console.line("XGROUP CREATE s " + LONG + " 0");
    assertTooLarge("XACK s " + LONG + " 1".repeat(70));
    console.line("XGROUP CREATE s g 0");
    console.line("XREADGROUP GROUP g " + LONG + " STREAMS s >");
    assertTooLarge("XCLAIM s g c 1000" + " 1".repeat(70));
  }

  @Test
  @Timeout(10)
  void longExpiringField_isNotCopiedEachTimeItIsNamed() {
    console.line("HSETEX h EX 9 FIELDS 1 f " + LONG);
    assertEquals(
        "*200000\r\n" + ":9\r\n".repeat(200_000),
        console.line("HTTL h FIELDS 200000" + " f".repeat(200_000)));
  }

  @Test
  void scan_givesUpOnlyAPatternThatTakesLong() {
    console.line("SADD s " + LONG);
    assertEquals(List.of("0"), console.bulks("SSCAN s 0 MATCH *" + "b".repeat(100)));
    assertTooSlow("SSCAN s 0 MATCH *" + "a".repeat(100) + "b");
    assertTooSlow("SSCAN s 0 MATCH *[" + "b".repeat(100) + "]");
  }
}
