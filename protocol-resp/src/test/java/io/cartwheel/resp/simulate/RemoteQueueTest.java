package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts at a node that does not own their collection. */
@Tag("slow")
class RemoteQueueTest {
  private static final int STEPS = 60;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "redis.call('RPUSH', 'q', i) redis.call('LTRIM', 'q', -1000, -1) | LLEN | 1000",
        "redis.call('ZADD', 'q', i, i) redis.call('ZREMRANGEBYRANK', 'q', 0, -1001) | ZCARD | 1000",
        "redis.call('XADD', 'q', 'MAXLEN', '~', 1000, '*', 'job', i) | XLEN | 1060"
      })
  void cappedCollection_takesFarFewerFetchesThanSteps(
      String step, String sizeCommand, String size, @TempDir Path directory) {
    Simulation simulation = Simulation.start(new Setup(1, 5, 1, Set.of(), true), directory);
    try {
      simulation.time.advanceMillis(5_000);
      String loop = "for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do " + step + " end";
      long mostFetches = 0;
      for (SimulatedNode node : simulation.nodes) {
        simulation.query("DEL", "q");
        simulation.query("EVAL", loop, 0, 1, 1_000);
        long before = node.count("transaction.fetches");

        simulation.query(
            new Connection(simulation, node),
            List.of(new Call("EVAL", loop, 0, 1_001, 1_000 + STEPS)));

        mostFetches = Math.max(mostFetches, node.count("transaction.fetches") - before);
        assertEquals(List.of(size), simulation.query(sizeCommand, "q").texts());
      }
      assertTrue(mostFetches > 0 && mostFetches <= STEPS / 6, mostFetches + " fetches");
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }
}
