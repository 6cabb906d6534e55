package io.cartwheel.resp.command.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.Console;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on keys of several slots, which a, b and c are. */
class AcrossSlotsTest {
  private static final String OK = "+OK\r\n";
  private static final String ZERO = ":0\r\n";

  private final Console console = new Console();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET a v",
        "HSET a z 1 y 2",
        "HSETEX a PX 900 FIELDS 1 f v",
        "SADD a 2 1",
        "ZADD a 1 x 0 y",
        "RPUSH a y x",
        "XADD a 1-1 f v",
        "XGROUP CREATE a g 0 MKSTREAM"
      })
  void rename_movesAnyTypeWithItsExpiry_overWhatWasThere(String making) {
    console.line("SADD b other");
    assertEquals("-ERR no such key\r\n", console.line("RENAME a b"));
    console.line(making);
    console.line("PEXPIRE a 5000");
    String dump = console.line("DUMP a");

    assertEquals(OK, console.line("RENAME a b"));

    assertEquals(dump, console.line("DUMP b"));
    assertEquals(":5000\r\n", console.line("PTTL b"));
    assertEquals(ZERO, console.line("EXISTS a"));
  }

  /** With # for a hash tag or none; the expected replies are those within one slot. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SINTER #set #other",
        "SUNION #set #none #other #set",
        "SDIFF #set #other #text",
        "SINTERCARD 2 #set #other",
        "SDIFFSTORE #target #set #other",
        "SMOVE #set #target 1",
        "LMOVE #list #target LEFT RIGHT",
        "RPOPLPUSH #list #text",
        "LMPOP 2 #none #list RIGHT COUNT 2",
        "ZUNIONSTORE #target 2 #scores #set WEIGHTS 2 3",
        "ZRANGESTORE #target #scores 0 0",
        "ZMPOP 2 #none #scores MAX",
        "SORT #list DESC STORE #target",
        "COPY #scores #target",
        "RENAMENX #list #target",
        "RENAMENX #list #text",
        "XREAD STREAMS #none #stream 0 0"
      })
  void command_doesWhatItDoesWithinASlot(String command) {
    List<String> outcomes = new ArrayList<>();
    for (String tag : List.of("{t}", "")) {
      StringBuilder outcome = new StringBuilder();
      for (String line :
          List.of(
              "SADD #set 1 2 3 4",
              "SADD #other 3 4 5",
              "RPUSH #list 2 1 3",
              "ZADD #scores 1 1 2 x",
              "XADD #stream 1-1 f v",
              "SET #text v",
              command,
              "DUMP #target",
              "DUMP #set",
              "DUMP #list",
              "DUMP #scores")) {
        outcome.append(console.line(line.replace("#", tag)));
      }
      outcomes.add(
          outcome.toString().replaceAll("(\\$\\d+\r\n)(\\{t})?(list|scores|stream)", "$3"));
    }
    assertEquals(outcomes.get(0), outcomes.get(1));
  }
}
