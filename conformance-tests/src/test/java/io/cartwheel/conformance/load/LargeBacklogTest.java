package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.StrictLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Transactional keys of a million elements are trimmed at a gateway with its default heap. Each key
 * first loses more than one transaction holds, and then all but a few elements.
 */
@Tag("long")
@Tag("load")
@Timeout(1_200)
class LargeBacklogTest {
  private static final int ELEMENTS = 1_000_000;
  private static final int PER_COMMAND = 5_000;
  private static final int TIMEOUT_MILLIS = 600_000;

  private static TestCluster cluster;
  private static RawClient client;

  @BeforeAll
  static void start() throws IOException {
    cluster = TestCluster.prepare(3);
    cluster.nodes().forEach(TestNode::withOptimizingCompiler);
    client = Topology.GATEWAYS.start(cluster, 512).get(0).connect(TIMEOUT_MILLIS);
  }

  @AfterAll
  static void stop() throws IOException {
    client.close();
    cluster.close();
  }

  @Test
  void list() throws IOException {
    fill("RPUSH", "log", i -> List.of(element(i)));

    assertReply(":0", "LREM log 0 absent");
    assertReply("+OK", "LTRIM log 400000 -1");
    assertReply(":600000", "LLEN log");
    assertReply("+OK", "LTRIM log 0 999");
    assertReply(":1000", "LLEN log");
    assertReply("$100 " + element(400_001), "LINDEX log 0");
  }

  @Test
  void sortedSet() throws IOException {
    fill("ZADD", "due", i -> List.of(Integer.toString(i), element(i)));

    assertReply(":400000", "ZREMRANGEBYSCORE due -inf 400000");
    assertReply(":599000", "ZREMRANGEBYSCORE due (401000 +inf");
    assertReply(":1000", "ZCARD due");
    assertReply(":0", "ZRANK due " + element(400_001));
  }

  @Test
  void stream() throws IOException {
    String add = "for i = 1, ARGV[1] do redis.call('XADD', KEYS[1], '0-*', 'f', ARGV[2]) end";
    for (int added = 0; added < ELEMENTS; added += PER_COMMAND) {
      StrictLoad.call(
          client, "EVAL", add, "1", "events", Integer.toString(PER_COMMAND), element(0));
    }

    assertReply("$3 1-0", "XADD events MAXLEN 600000 1-0 f last");
    assertReply(":599000", "XTRIM events MAXLEN 1000");
    assertReply(":1000", "XLEN events");
    assertReply("*1 *2 $8 0-999002 *2 $1 f $100 " + element(0), "XRANGE events - + COUNT 1");
  }

  private static String element(int number) {
    return "%0100d".formatted(number);
  }

  /** Adds the elements with the numbers from 1 on. */
  private static void fill(String command, String key, IntFunction<List<String>> wordsOfElement)
      throws IOException {
    for (int first = 1; first <= ELEMENTS; first += PER_COMMAND) {
      List<String> words = new ArrayList<>(List.of(command, key));
      for (int i = first; i < first + PER_COMMAND; i++) {
        words.addAll(wordsOfElement.apply(i));
      }
      StrictLoad.call(client, words.toArray(String[]::new));
    }
  }

  private static void assertReply(String expected, String command) throws IOException {
    assertEquals(expected, client.ask(command.split(" ", -1)), command);
  }
}
