package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.resp.metrics.FrontMetrics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** To which command SLOWLOG and the statistics attribute time, under virtual time. */
class SlowLogTest {
  private static final long SLOW_MICROS = 100_000;

  /** Many of its keys take a round trip, because read-ahead cannot guess their names. */
  private static final String SLOW_SCRIPT =
      "for i = 1, 200 do redis.call('GET', redis.sha1hex(i)) end";

  private Simulation simulation;
  private SimulatedNode node;
  private FrontMetrics metrics;
  private long delayNanos = 2_000_000;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.start(new Setup(1, 5, 1, Set.of(), true), directory);
    simulation.network.setWeather(
        (from, to, message, drawn) -> new VirtualNetwork.Passage(List.of(delayNanos), false));
    simulation.time.advanceMillis(5_000);
    node = simulation.nodes.get(0);
    metrics = node.process().frontEnd().services().frontMetrics();
    node.config.slowLogMicros = SLOW_MICROS;
    ask(List.of(new Call("CONFIG", "RESETSTAT"), new Call("SLOWLOG", "RESET")));
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  /** Returns how long the client has waited, in microseconds. */
  private long ask(List<Call> pipeline) {
    Call last = simulation.query(new Connection(simulation, node), pipeline);
    pipeline.forEach(call -> assertTrue(call.isAcknowledged(), call.toString()));
    return (last.endedNanos - last.beganNanos) / 1_000;
  }

  private List<String> logged() {
    return metrics.slowLog.latest(100).stream()
        .map(entry ->
            entry.words().stream()
                .map(word -> new String(word, ISO_8859_1))
                .collect(Collectors.joining(" ")))
        .toList();
  }

  private long micros(String command) {
    return metrics.of(command).micros().getCount();
  }

  @Test
  void slowScriptInAPipeline_makesOneEntry_andItsTimeCountsOnce() {
    List<Call> pipeline =
        new ArrayList<>(
            Stream.generate(() -> new Call("EVAL", "redis.call('INCR', KEYS[1])", 1, "k"))
                .limit(15)
                .toList());
    pipeline.add(7, new Call("EVAL", SLOW_SCRIPT, 1, "k"));

    long waitedMicros = ask(pipeline);

    assertEquals(List.of("EVAL " + SLOW_SCRIPT + " 1 k"), logged());
    assertEquals(1, (double) micros("eval") / waitedMicros, 0.1);
    assertEquals(15, metrics.of("incr").calls().getCount());
    assertEquals(200, metrics.of("get").calls().getCount());
  }

  @Test
  void slowCommandOfATransaction_isLogged_aloneAndInABatch() {
    for (int transactions : List.of(1, 3)) {
      List<Call> pipeline = new ArrayList<>();
      for (int i = 1; i <= transactions; i++) {
        String script = i == transactions ? SLOW_SCRIPT : "return 1";
        pipeline.addAll(
            Call.transaction(List.of(new Call("INCR", "a"), new Call("EVAL", script, 1, "b"))));
      }

      ask(pipeline);

      assertEquals(List.of("EVAL " + SLOW_SCRIPT + " 1 b"), logged());
      metrics.slowLog.clear();
    }
  }

  @Test
  void transactionThatWaitsForOtherNodes_isLoggedAsAWhole() {
    delayNanos = 60_000_000;

    ask(Call.transaction(List.of(new Call("INCR", "a"), new Call("SET", "b", "secret"))));

    assertEquals(List.of("EXEC (incr a) (set b)"), logged());
  }

  @Test
  void batchThatWaitsForOtherNodes_makesOneEntry() {
    delayNanos = 60_000_000;

    ask(
        Stream.generate(() -> new Call("EVAL", "redis.call('INCR', KEYS[1])", 1, "k"))
            .limit(16)
            .toList());

    assertEquals(1, logged().size(), logged().toString());
  }

  @Test
  void timeThatAClientIsBlocked_isNeitherCountedNorLogged() {
    ask(
        List.of(
            new Call("BLPOP", "empty", 2), new Call("SET", "k", 1), new Call("WAIT", 9, 2_000)));

    assertEquals(List.of(), logged());
    assertEquals(1, metrics.of("blpop").calls().getCount());
    assertTrue(micros("blpop") + micros("wait") < SLOW_MICROS);
    assertTrue(metrics.of("blpop").latency().getSnapshot().getMax() < SLOW_MICROS);
  }
}
