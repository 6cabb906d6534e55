package io.cartwheel.conformance.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedisBenchmarkTest {
  @Test
  void overwrites_changeEveryValue() throws Exception {
    List<String> commands = new ArrayList<>(List.of(new Work("SET", 100, 1_000, 1).title()));
    CommandCosts.lines(BenchOptions.parse(List.of()))
        .forEach(line -> commands.add(line.work(1_000).title()));
    commands.removeIf(command -> !command.matches("H?SET .*"));

    assertEquals(4, commands.size());
    for (String command : commands) {
      assertTrue(command.matches("H?SET \\S+(( \\w)? __rand_int__x*)+"), command);
      assertEquals(100, command.length() - command.lastIndexOf(' ') - 1, command);
    }
  }

  @Test
  void rate_isReadFromItsTable() throws IOException {
    String printed =
        """
        "test","rps","avg_latency_ms","min_latency_ms"
        "SET","123456.78","0.215","0.080"
        """;
    assertEquals(123456.78, RedisBenchmark.perSecond(printed, "SET"));
    assertThrows(IOException.class, () -> RedisBenchmark.perSecond(printed, "GET"));
  }
}
