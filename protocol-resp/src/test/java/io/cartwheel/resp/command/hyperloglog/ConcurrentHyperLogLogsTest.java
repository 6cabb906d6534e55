package io.cartwheel.resp.command.hyperloglog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConcurrentHyperLogLogsTest {
  private final Console console = new Console();

  private String logOf(String elements) {
    console.line("PFADD scratch " + elements);
    String bulk = console.line("GETDEL scratch");
    return bulk.substring(bulk.indexOf('\n') + 1, bulk.length() - 2);
  }

  private void writeSiblings(String one, String other) {
    String token = console.token("k");
    console.run("SET", "k", one, "EX", "200", "CONTEXT", token);
    console.run("SET", "k", other, "EX", "100", "CONTEXT", token);
    assertTrue(console.line("GET k").startsWith("*"));
  }

  @Test
  void reads_seeTheUnion() {
    writeSiblings(logOf("a b"), logOf("b c"));
    console.line("PFADD other d");
    assertEquals(":3\r\n", console.line("PFCOUNT k"));
    assertEquals(":4\r\n", console.line("PFCOUNT other k"));
    console.line("PFMERGE other k");
    assertEquals(":4\r\n", console.line("PFCOUNT other"));
  }

  @ParameterizedTest
  @CsvSource({"PFADD k d, :1, 4", "PFADD k a c, :0, 3", "PFMERGE k, +OK, 3"})
  void writes_storeTheUnion_withTheLatestExpiry(String write, String reply, int count) {
    writeSiblings(logOf("a b"), logOf("b c"));
    assertEquals(reply + "\r\n", console.line(write));
    assertTrue(console.line("GET k").startsWith("$"));
    assertEquals(":" + count + "\r\n", console.line("PFCOUNT k"));
    assertEquals(":200\r\n", console.line("TTL k"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PFADD k d", "PFCOUNT k", "PFMERGE k", "PFMERGE other k"})
  void anotherStringAmongThem_staysAConflict(String command) {
    writeSiblings(logOf("a"), "text");
    assertTrue(console.line(command).startsWith("-CONFLICT"));
    assertTrue(console.line("GET k").contains("text"));
  }
}
