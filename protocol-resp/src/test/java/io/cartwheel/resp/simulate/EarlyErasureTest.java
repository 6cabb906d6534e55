package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One replica has erased values long before their expiry, as under a clock that was far ahead. */
@Tag("slow")
class EarlyErasureTest {
  /** So many that the damaged node coordinates some, and forwards others. */
  private static final int KEYS = 6;

  private static final List<String> GROUPS =
      List.of("get", "nx", "incr", "script", "source", "idle");

  @TempDir private Path directory;

  private Simulation simulation;
  private SimulatedNode damaged;

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  /** Its hash trees still show the values, so only the commands themselves can find the damage. */
  @ParameterizedTest
  @EnumSource
  void commandsAtThatReplica_findTheValues(Consistency level) {
    start(level);
    assertCommandsFindTheValues();
  }

  @Test
  void commandsThatReadOneReplica_findThemToo() {
    start(Consistency.EVENTUAL);
    simulation.setKeyspace("", "R", 1);
    assertCommandsFindTheValues();
  }

  private void assertCommandsFindTheValues() {
    restartWithEmptyCaches();

    RowProbe.stripAll(damaged.disk());

    for (int i = 0; i < KEYS; i++) {
      assertEquals("2", ask("GET", "get" + i));
      assertEquals("0", ask("SETNX", "nx" + i, "other"));
      assertEquals("3", ask("INCR", "incr" + i));
      assertEquals("3", ask("EVAL", "return redis.call('INCR', ARGV[1])", 0, "script" + i));
      assertEquals("1", ask("COPY", "source" + i, "copy" + i));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "LINEARIZABLE"})
  void antiEntropy_bringsTheValuesBack_andSpreadsNoLoss(Consistency level) {
    start(level);
    damaged.kill();
    RowProbe.stripAll(damaged.disk());

    damaged.start();
    simulation.awaitConvergence();

    for (SimulatedNode node : simulation.nodes) {
      assertEquals(KEYS * GROUPS.size(), RowProbe.stripAll(node.disk()), node + " has all values");
    }
  }

  @ParameterizedTest
  @EnumSource
  void valueThatAllOwnersHaveErased_staysExpired(Consistency level) {
    start(level);
    assertExpiredOnceErasedEverywhere();
  }

  @Test
  void valueThatAllOwnersHaveErased_staysExpiredForReadsOfOneReplica() {
    start(Consistency.EVENTUAL);
    simulation.setKeyspace("", "R", 1);
    assertExpiredOnceErasedEverywhere();
  }

  private void assertExpiredOnceErasedEverywhere() {
    simulation.nodes.forEach(SimulatedNode::kill);
    simulation.nodes.forEach(node -> RowProbe.stripAll(node.disk()));
    simulation.nodes.forEach(SimulatedNode::start);
    simulation.time.advanceMillis(5_000);

    for (int i = 0; i < KEYS; i++) {
      assertEquals("0", ask("EXISTS", "get" + i));
      assertEquals("1", ask("INCR", "incr" + i));
      assertEquals("1", ask("EVAL", "return redis.call('INCR', ARGV[1])", 0, "script" + i));
    }
  }

  private void start(Consistency level) {
    simulation = Simulation.prepare(new Setup(1, 3, 1, Set.of(), true), directory);
    simulation.startFallible(level);
    damaged = simulation.nodes.get(2);
    // Written twice, a row hides an older value and is kept without its bytes.
    for (String group : GROUPS) {
      IntStream.range(0, 2 * KEYS)
          .forEach(i -> ask("SET", group + i % KEYS, 1 + i / KEYS, "EX", 3_600));
    }
    simulation.awaitConvergence();
  }

  private void restartWithEmptyCaches() {
    damaged.kill();
    damaged.start();
    simulation.awaitConvergence();
    simulation.time.advanceMillis(5_000);
  }

  private String ask(Object... words) {
    Call call = simulation.query(new Connection(simulation, damaged), List.of(new Call(words)));
    return String.join(" ", call.texts());
  }
}
