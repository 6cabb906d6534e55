package io.cartwheel.resp.simulate;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions that want each other's keys, while a round trip outlasts the poll at a lock. */
@NullMarked
@Tag("slow")
class DistantConflictsTest extends GatewayFixture {
  private static final String SCRIPT =
      "EVAL \"redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])\" 2 a%d b%d";
  private static final int CLIENTS = 20;
  private static final int ROUNDS = 10;
  private static final int KEYS = 20;

  @ParameterizedTest
  @CsvSource({"1, 25", "2, 16", "2, 25", "3, 40"})
  void everyScriptEnds_andRunsOnce(int gatewayCount, int delayMillis) {
    startSteadyWithGateway(3);
    IntStream.range(1, gatewayCount).forEach(i -> startGateway());
    List<SimulatedNode> gateways = simulation.gateways.all;
    var distant = new VirtualNetwork.Passage(List.of(MILLISECONDS.toNanos(delayMillis)), false);
    simulation.network.setWeather((from, to, message, drawnNanos) -> distant);
    pass(1_000);
    List<InlineClient> clients =
        IntStream.range(0, CLIENTS).mapToObj(i -> at(gateways.get(i % gatewayCount))).toList();
    Random random = new Random(1);

    for (int round = 0; round < ROUNDS; round++) {
      for (InlineClient client : clients) {
        client.send(SCRIPT.formatted(random.nextInt(KEYS), random.nextInt(KEYS)));
        pass(random.nextInt(delayMillis));
      }
      for (InlineClient client : clients) {
        String reply = client.reply();
        assertTrue(reply.startsWith(":"), reply);
      }
    }

    for (String prefix : List.of("a", "b")) {
      assertEquals(CLIENTS * ROUNDS, IntStream.range(0, KEYS).map(i -> count(prefix + i)).sum());
    }
  }

  private int count(String key) {
    return Integer.parseInt(at(member(0)).send("INCRBY " + key + " 0").reply().substring(1));
  }
}
