package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.state.Condition;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that must wait for a change of the cluster to end. */
class OperatorOrderTest {
  @TempDir Path directory;
  private Simulation simulation;

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_takesTheWholeReplacementBeforeIt(boolean isInMulti) {
    simulation = Simulation.prepare(new Setup(1, 4, 1, Set.of(), true), directory);
    simulation.nodes.forEach(node -> node.founders = 3);
    simulation.nodes.subList(0, 3).forEach(SimulatedNode::start);
    simulation.await("ring", simulation.nodes.get(2)::isServing);
    simulation.nodes.get(3).start();
    simulation.time.advanceMillis(5_000);
    simulation.nodes.get(2).kill();
    List<Call> calls = List.of(new Call("RING", "REPLACE", "n2", "n3"), new Call("RING", "COMMIT"));
    simulation.time.advanceMillis(5_000);

    simulation.query(isInMulti ? Call.transaction(calls) : calls);

    simulation.await(
        "move of all partitions",
        () -> !simulation.query("RING", "PARTITIONS").texts().toString().contains("n2"));
  }

  @Test
  void scriptsAndTransactions_waitForTheClusterVersion() {
    simulation = Simulation.prepare(new Setup(1, 3, 1, Set.of(), true), directory);
    // A ring has the oldest served version from its start, so only a later one must be awaited.
    Build next = new Build(new VersionRange(1, DataFormat.OLDEST_SERVED + 1), _ -> true);
    simulation.nodes.forEach(node -> node.build = next);
    simulation.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(
            FaultSchedule.isOfStep(message, "TellVersion") ? List.of() : List.of(nanos), false));
    simulation.nodes.forEach(SimulatedNode::start);
    SimulatedNode node = simulation.nodes.get(0);
    simulation.await("ring", () -> simulation.nodes.stream().allMatch(SimulatedNode::reachesAll));
    assertTrue(node.process().node().ring().state().has(Condition.FOUNDING));
    Call script =
        new Call(
            "EVAL",
            "redis.call('INCR', KEYS[1]) return redis.call('JSON.SET', KEYS[2], '$', 1)",
            2,
            "{a}n",
            "{a}j");
    List<Call> multi =
        Call.transaction(List.of(new Call("INCR", "n"), new Call("JSON.SET", "j", "$", 1)));
    Call exec = Call.last(multi);

    new Connection(simulation, node).send(script, () -> {});
    new Connection(simulation, node).send(multi, () -> {});
    simulation.time.advanceMillis(2_000);
    assertEquals(Call.Outcome.PENDING, script.outcome);
    assertEquals(Call.Outcome.PENDING, exec.outcome);
    simulation.network.setWeather(
        (from, to, message, nanos) -> new VirtualNetwork.Passage(List.of(nanos), false));
    simulation.await("replies", () -> script.reply != null && exec.reply != null);

    assertEquals(List.of("OK"), script.texts());
    assertEquals(List.of("1", "OK"), exec.texts());
  }
}
