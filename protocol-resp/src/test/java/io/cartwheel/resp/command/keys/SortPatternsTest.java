package io.cartwheel.resp.command.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SORT with BY and GET, which name keys of any slots. */
class SortPatternsTest {
  private final Console console = new Console();

  @BeforeEach
  void fill() {
    console.line("RPUSH l c a b d");
    console.line("MSET w_a 30 w_b 4 w_c 4 name_a Ada name_c Cy");
    console.line("HSET h_a rank 2");
    console.line("HSET h_b rank 1 text x");
    console.line("SADD w_d wrong-type");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SORT l BY w_* | d b c a
          SORT_RO l BY w_* DESC LIMIT 1 2 | c b
          SORT l BY w_* ALPHA | d a c b
          SORT l BY h_*->rank | c d b a
          SORT l BY h_*-> | a b c d
          SORT l BY w_* LIMIT 1 2 GET # GET name_* GET h_*->rank | b nil 1 c Cy nil
          SORT l BY nosort BY w_* GET name_* | Cy Ada nil nil
          SORT l ALPHA LIMIT 0 1 GET name_a | nil
          SORT l BY h_*->text | -ERR One or more scores can't be converted into double
          """)
  void patterns_nameStringsAndFields(String command, String reply) {
    assertEquals(reply, run(command));
  }

  @Test
  void store_writesAnEmptyItemForWhatIsMissing_alsoOverAKeyThatItReads() {
    assertEquals(":4", run("SORT l ALPHA GET name_* STORE name_a"));
    assertEquals("Ada  Cy", run("LRANGE name_a 0 2"));
  }

  @Test
  void weightWithSiblings_isRefused() {
    console.conflict("w_a");
    assertTrue(run("SORT l BY w_*").startsWith("-CONFLICT"));
  }

  private String run(String command) {
    return console
        .line(command)
        .replace("$-1", "nil")
        .replaceAll("[*$]\\d+\r\n", "")
        .replace("\r\n", " ")
        .strip();
  }
}
