package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** FLUSHDB of transactional keys at a gateway. */
@Tag("slow")
class GatewayFlushTest extends GatewayFixture {
  private SimulatedNode gateway;

  private List<String> ask(Object... words) {
    return simulation.query(new Connection(simulation, gateway), List.of(new Call(words))).texts();
  }

  private void fill(int keys) {
    for (int from = 0; from < keys; from += 1_000) {
      ask(
          "MSET",
          IntStream.range(from, Math.min(keys, from + 1_000))
              .boxed()
              .flatMap(i -> Stream.of("old:" + i, "v"))
              .toList());
    }
  }

  /** Test suites flush before each test. */
  @ParameterizedTest(name = "{0} members")
  @ValueSource(ints = {3, 5})
  void smallFlush_takesFewRoundTrips(int members) {
    gateway = startSteadyWithGateway(members);
    fill(20);

    Map<Cost, Double> costs =
        simulation.meter.measure(() -> assertEquals(List.of("OK"), ask("FLUSHDB")));

    assertTrue(costs.get(Cost.ROUNDS) < 12, costs::toString);
    assertEquals(List.of(), ask("KEYS", "*"));
  }

  @ParameterizedTest(name = "{0} members, {1} keys")
  @CsvSource({"3, 200", "5, 200", "5, 10000"})
  void flushBesideWriters_deletesAllOlderKeys_andSparesLaterOnes(int members, int keys) {
    gateway = startSteadyWithGateway(members);
    SimulatedNode other = startGateway();
    fill(keys);
    Call flush = new Call("FLUSHDB");
    List<Call> writes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      keepWriting(new Connection(simulation, other), writes, flush);
    }

    new Connection(simulation, gateway).send(flush, () -> {});
    simulation.await("the flush", flush::isAcknowledged);
    pass(100);

    assertEquals(List.of("OK"), flush.texts());
    assertEquals(List.of(), ask("KEYS", "old:*"));
    assertTrue(writes.stream().allMatch(Call::isAcknowledged));
    List<String> later =
        writes.stream().filter(flush::precedes).map(write -> write.words.get(1)).toList();
    assertTrue(!later.isEmpty() && ask("KEYS", "new:*").containsAll(later), later::toString);
  }

  /** Creates keys until one has been begun after the flush. */
  private void keepWriting(Connection connection, List<Call> writes, Call flush) {
    Call write = new Call("SET", "new:" + writes.size(), "v");
    writes.add(write);
    connection.send(
        write,
        () -> {
          if (!flush.precedes(write)) {
            keepWriting(connection, writes, flush);
          }
        });
  }
}
