package io.cartwheel.resp.command.bitmap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.Console;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the comparison with a real Redis does not show. */
class BitmapCommandsTest {
  private static final String BAD_OFFSET = "-ERR bit offset is not an integer or out of range\r\n";

  private final Console console = new Console();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SETBIT k 1 1",
        "GETBIT k 1",
        "BITCOUNT k",
        "BITCOUNT k -1 -2",
        "BITPOS k 1",
        "BITOP NOT other k",
        "BITOP AND k other k",
        "BITFIELD k GET u8 0",
        "BITFIELD k SET u8 0 1",
        "BITFIELD_RO k GET u8 0"
      })
  void keyWithSeveralValues_isRefusedAndStaysAsItIs(String command) {
    console.conflict("{k}");
    String before = console.line("GET {k}");
    assertEquals(
        "-CONFLICT key has 2 concurrent values; GET it, then SET with CONTEXT\r\n",
        console.line(command.replace(" k", " {k}").replace("other", "{k}other")));
    assertEquals(before, console.line("GET {k}"));
  }

  @Test
  void bitOp_overwritesSeveralValuesOfItsDestination() {
    console.conflict("{k}");
    console.line("SET {k}2 abc");
    assertEquals(":3\r\n", console.line("BITOP OR {k} {k}2 {k}3"));
    assertEquals("$3\r\nabc\r\n", console.line("GET {k}"));
    console.conflict("{k}");
    assertEquals(":0\r\n", console.line("BITOP OR {k} {k}3"));
    assertEquals("$-1\r\n", console.line("GET {k}"));
  }

  @Test
  void bitOp_takesKeysOfAnySlots() {
    console.line("MSET b 7 c 5");
    assertEquals(":1\r\n", console.line("BITOP AND a b c"));
    assertEquals("$1\r\n5\r\n", console.line("GET a"));
  }

  @Test
  void newValues_liveAsLongAsTheirKeyspaceSays_andOldOnesAsBefore() {
    console.line("SETBIT brief:1 0 1");
    console.line("BITFIELD brief:2 SET u8 0 1");
    assertEquals(":10\r\n", console.line("TTL brief:1"));
    assertEquals(":10\r\n", console.line("TTL brief:2"));
    console.line("EXPIRE brief:1 100");
    console.line("SETBIT brief:1 1 1");
    assertEquals(":100\r\n", console.line("TTL brief:1"));
    console.line("SET {k}1 a EX 100");
    console.line("BITOP NOT {k}1 {k}1");
    assertEquals(":-1\r\n", console.line("TTL {k}1"));
  }

  @Test
  void nothingGrowsBeyondTheLargestValue() {
    long last = 8L * Console.MAX_VALUE_BYTES - 1;
    assertEquals(":0\r\n", console.line("SETBIT k " + last + " 1"));
    assertEquals(":" + Console.MAX_VALUE_BYTES + "\r\n", console.line("STRLEN k"));
    assertEquals(BAD_OFFSET, console.line("SETBIT k " + (last + 1) + " 1"));
    assertEquals(BAD_OFFSET, console.line("GETBIT k " + (last + 1)));
    assertEquals(BAD_OFFSET, console.line("BITFIELD k SET u2 " + last + " 1"));
    assertEquals("*1\r\n:1\r\n", console.line("BITFIELD k SET u2 " + (last - 1) + " 3"));
    int fields = Console.MAX_VALUE_BYTES / 8;
    assertEquals("*1\r\n:3\r\n", console.line("BITFIELD k GET i64 #" + (fields - 1)));
    assertEquals(BAD_OFFSET, console.line("BITFIELD k GET i64 #" + fields));
    assertEquals(BAD_OFFSET, console.line("BITFIELD k GET i64 #288230376151711744"));
  }
}
