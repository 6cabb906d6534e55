package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with a wrong clock reads its data, and has clients, before it hears from its peers. */
class WrongClockAtStartTest {
  private static final long YEAR = 365 * 86_400_000L;
  private static final int KEYS = 12;

  @TempDir private Path directory;

  private Simulation simulation;
  private SimulatedNode wrong;

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TIME", "EVAL return(redis.call('TIME')) 0", "MULTI;TIME;EXEC"})
  void time_waitsForThePeers(String commands) {
    start(0);
    restartAheadAndAloneFor(300);

    long seconds = Long.parseLong(ask(wrong, commands).texts().get(0));

    assertEquals(simulation.time.wallMillis() / 1_000.0, (double) seconds, 2);
  }

  @Test
  void time_isAnsweredByANodeThatStaysAlone() {
    start(0);
    restartAheadAndAloneFor(YEAR);

    assertEquals(2, ask(wrong, "TIME").texts().size());
  }

  @ParameterizedTest
  @CsvSource({"1, KEYS *", "2, KEYS *", "1, DBSIZE", "2, DBSIZE"})
  void walksOverAllKeys_missNone(int r, String command) {
    start(0);
    simulation.setKeyspace("", "R", r);
    setAll(wrong, "v");
    simulation.awaitConvergence();
    List<String> before = ask(wrong, command).texts();

    restartAheadAndAloneFor(300);

    assertEquals(before, ask(wrong, command).texts());
  }

  @Test
  void conflictsOfExpiringKeys_stayListed() {
    start(0);
    simulation.setKeyspace("", "R", 1, "W", 1);
    cutOff();
    simulation.time.advanceMillis(3_000);
    setAll(wrong, "one");
    setAll(simulation.nodes.get(0), "other");
    simulation.network.heal();
    simulation.awaitConvergence();
    assertEquals(1 + KEYS, ask(wrong, "RING CONFLICTS").texts().size());

    restartAheadAndAloneFor(2_000);
    simulation.awaitConvergence();
    simulation.time.advanceMillis(5_000);

    assertEquals(1 + KEYS, ask(wrong, "RING CONFLICTS").texts().size());
  }

  @Test
  void scriptOnAnUndeclaredKey_storesNothingWhileTheNodeIsAlone() {
    start(0);
    restartAheadAndAloneFor(YEAR);

    assertFalse(ask(wrong, "EVAL return(redis.call('SET','k','future')) 0").isAcknowledged());

    wrong.kill();
    simulation.network.heal();
    wrong.start();
    simulation.awaitConvergence();
    assertEquals(List.of("0"), ask(wrong, "EXISTS k").texts());
  }

  @Test
  void pipelinedWrites_keepTheirOrder() {
    start(0);
    restartAheadAndAloneFor(100);
    Connection connection = new Connection(simulation, wrong);

    for (int i = 0; i < 700; i++) {
      connection.send(new Call("RPUSH", "k", i), () -> {});
      simulation.time.advanceMillis(1);
    }

    assertEquals(
        IntStream.range(0, 700).mapToObj(Integer::toString).toList(),
        simulation.query(connection, List.of(new Call("LRANGE", "k", 0, -1))).texts());
  }

  @Test
  void firstScrub_isNotOverdue() {
    start(-YEAR);
    simulation.time.advanceMillis(2_000);

    assertEquals(2_000.0, (double) wrong.gauge("scrub.age.ms"), 1_500);
  }

  private void start(long aheadMillis) {
    simulation = Simulation.prepare(new Setup(1, 3, 1, Set.of(), true), directory);
    wrong = simulation.nodes.get(2);
    wrong.clock.jumpTo(aheadMillis);
    simulation.startAt(Consistency.EVENTUAL);
    simulation.expectLastingFault();
  }

  private void restartAheadAndAloneFor(long millis) {
    wrong.kill();
    cutOff();
    wrong.clock.jumpTo(YEAR);
    wrong.start();
    // The first reply comes when the node stops waiting for the cluster's users.
    ask(wrong, "PING");
    simulation.time.afterMillis(millis, simulation.network::heal);
  }

  private void cutOff() {
    simulation.nodes.subList(0, 2).forEach(it -> simulation.network.cut(wrong.address, it.address));
  }

  private void setAll(SimulatedNode node, String value) {
    IntStream.range(0, KEYS).forEach(i -> ask(node, "SET k" + i + " " + value + " EX 3600"));
  }

  /** Returns the last of the commands, which semicolons separate. */
  private Call ask(SimulatedNode node, String commands) {
    List<Call> calls =
        List.of(commands.split(";")).stream()
            .map(command -> new Call(List.of(command.split(" "))).orError("NOQUORUM"))
            .toList();
    return simulation.query(new Connection(simulation, node), calls);
  }
}
