package io.cartwheel.resp.command.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.Console;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A key to which the two sides of a network partition have written different types. */
@NullMarked
class HiddenTypesTest {
  @ParameterizedTest
  @CsvSource({
    "SET k hidden, RENAME k {k}new",
    "SET k hidden, RENAMENX k new",
    "SET k hidden, MOVE k 1",
    "SADD k hidden, RENAME k {k}new",
    "SADD k hidden, RENAMENX k new",
    "SADD k hidden, MOVE k 1"
  })
  void renaming_leavesNothingUnderTheOldName(String hiddenWrite, String renaming) {
    Console here = new Console();
    Console there = new Console();
    there.coordinator.restartAs(2L << 32);
    there.line(hiddenWrite);
    here.line("RPUSH k item");
    here.coordinator.learnFrom(there.coordinator);
    assertEquals("+list\r\n", here.line("TYPE k"));

    here.line(renaming);

    assertEquals("+none\r\n", here.line("TYPE k"));
  }
}
