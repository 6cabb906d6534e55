package io.cartwheel.resp.command.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What no comparison with a Redis can show: several values, slots, keyspaces, passing time. */
class KeyCommandsTest {
  private final Console console = new Console();

  @ParameterizedTest
  @ValueSource(strings = {"COPY k {k}2", "RENAME k {k}2", "RENAMENX k {k}2", "DUMP k"})
  void sourceWithSeveralValues_isRefusedAndKeepsThem(String command) {
    console.conflict("k");
    String before = console.line("MGET k {k}2");
    assertTrue(console.line(command).startsWith("-CONFLICT key has 2 concurrent values"));
    assertEquals(before, console.line("MGET k {k}2"));
  }

  @ParameterizedTest
  @CsvSource({
    "COPY {k}2 k, COPY {k}2 k REPLACE",
    "RENAMENX {k}2 k, RENAME {k}2 k",
    "RESTORE k 0 %s, RESTORE k 0 %s REPLACE"
  })
  void destinationWithSeveralValues_isOverwrittenOnlyIfThatIsAsked(String gentle, String forced) {
    console.conflict("k");
    console.line("SET {k}2 v");
    String before = console.line("GET k");
    withPayload(gentle);
    assertEquals(before, console.line("GET k"));
    withPayload(forced);
    assertEquals("$1\r\nv\r\n", console.line("GET k"));
  }

  @Test
  void restoredValues_liveAsLongAsTheirKeyspaceSays_andRenamedOnesAsBefore() {
    withPayload("RESTORE brief:{k}1 0 %s");
    assertEquals(":10\r\n", console.line("TTL brief:{k}1"));
    console.line("PERSIST brief:{k}1");
    console.line("RENAME brief:{k}1 brief:{k}2");
    assertEquals(":-1\r\n", console.line("TTL brief:{k}2"));
  }

  @Test
  void timeToLiveThatOverflows_isRefused() {
    assertEquals(
        "-ERR invalid expire time in 'restore' command\r\n",
        withPayload("RESTORE k 9223372036854775807 %s REPLACE"));
  }

  @Test
  void idleTime_runsFromTheLastWrite() {
    String token = console.token("k");
    console.line("SET k v");
    console.clock.advance(7_500);
    assertEquals(":7\r\n", console.line("OBJECT IDLETIME k"));
    console.line("SET k beside CONTEXT " + token);
    assertEquals(":0\r\n", console.line("OBJECT IDLETIME k"));
  }

  /** Runs a command in which %s stands for the dump of "v". */
  private String withPayload(String command) {
    console.line("SET dumped v");
    String reply = console.line("DUMP dumped");
    String payload = reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
    return console.run(
        Stream.of(command.split(" "))
            .map(word -> word.replace("%s", payload))
            .toArray(String[]::new));
  }
}
