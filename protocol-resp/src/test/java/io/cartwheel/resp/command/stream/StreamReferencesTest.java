package io.cartwheel.resp.command.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** CLAIM, ACKED and DELREF where recorded replies do not reach: times, sizes and partitions. */
class StreamReferencesTest {
  private final Console console = new Console();

  private String ask(String command) {
    return console.line(command).replace("\r\n", " ").strip();
  }

  private void fillAndRead(int entries, int read) {
    ask("XGROUP CREATE s g 0 MKSTREAM");
    for (int i = 1; i <= entries; i++) {
      ask("XADD s " + i + " f v");
    }
    ask("XREADGROUP GROUP g c COUNT " + read + " STREAMS s >");
  }

  private static String entry(int id, long idleMillis, int deliveries) {
    return " *4 $3 " + id + "-0 *2 $1 f $1 v :" + idleMillis + " :" + deliveries;
  }

  @Test
  void claim_takesTheLongestIdleFirst_andThenNewEntries() {
    fillAndRead(4, 3);
    ask("XCLAIM s g c 0 2 IDLE 5000 JUSTID");
    ask("XCLAIM s g c 0 3 IDLE 9000 JUSTID");

    assertEquals(
        "*1 *2 $1 s *1" + entry(3, 9000, 1),
        ask("XREADGROUP GROUP g d CLAIM 1000 COUNT 1 STREAMS s >"));
    assertEquals(
        "*1 *2 $1 s *2" + entry(2, 5000, 1) + entry(4, 0, 0),
        ask("XREADGROUP GROUP g d CLAIM 1000 NOACK STREAMS s >"));
    assertEquals(
        "*3 *4 $3 1-0 $1 c :0 :1 *4 $3 2-0 $1 d :0 :2 *4 $3 3-0 $1 d :0 :2",
        ask("XPENDING s g - + 9"));
  }

  @Test
  void claim_looksPastDeletedEntries_whichStayPending() {
    fillAndRead(1_503, 1_503);
    ask("XTRIM s MAXLEN 3");
    ask("XDEL s 1502");
    console.clock.advance(10);

    assertTrue(ask("XREADGROUP GROUP g d CLAIM 10 COUNT 2 STREAMS s >").contains("1503-0"));
    assertTrue(ask("XPENDING s g").endsWith("$1 c $4 1501 *2 $1 d $1 2"));
  }

  @Test
  @Tag("long")
  @Tag("simulation")
  void trimsOfSeveralSteps_keepAndDropTheRightReferences() {
    fillAndRead(9_000, 8_990);
    StringBuilder acknowledge = new StringBuilder("XACK s g");
    for (int id = 1; id <= 8_990; id += 3) {
      acknowledge.append(' ').append(id);
    }
    assertEquals(":2997", ask(acknowledge.toString()));

    assertEquals(":2997", ask("XTRIM s MAXLEN 0 ACKED"));
    assertTrue(ask("XREADGROUP GROUP g c STREAMS s >").startsWith("*1 *2 $1 s *10 *2 $6 8991-0"));
    assertEquals("$6 9001-0", ask("XADD s DELREF MAXLEN 2 9001 f v"));

    assertEquals(":2", ask("XLEN s"));
    assertTrue(ask("XPENDING s g").startsWith("*4 :1 $6 9000-0"));
  }

  @Test
  void acked_keepsAnEntryThatArrivesBelowTheLastDeliveredId() {
    Console other = new Console();
    other.coordinator.restartAs(7L << 32);
    ask("XGROUP CREATE s g 0 MKSTREAM");
    other.coordinator.learnFrom(console.coordinator);
    other.line("XADD s 1 f late");
    ask("XADD s 2 f v");
    ask("XREADGROUP GROUP g c NOACK STREAMS s >");
    console.coordinator.learnFrom(other.coordinator);

    assertEquals("*1 :2", ask("XDELEX s ACKED IDS 1 1"));
    assertEquals(":0", ask("XTRIM s MAXLEN 0 ACKED"));
    assertTrue(ask("XREADGROUP GROUP g c NOACK STREAMS s >").endsWith("late"));
    assertEquals(":2", ask("XTRIM s MAXLEN 0 ACKED"));
  }
}
