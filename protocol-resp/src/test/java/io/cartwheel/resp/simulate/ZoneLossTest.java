package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Six nodes in three zones, grown from three, lose each zone in turn under linearizable load. */
@Tag("simulation")
@Tag("slow")
class ZoneLossTest {
  private static final int ZONES = 3;
  private static final int KEYS_PER_NODE = 4;
  private static final long MAX_WAIT_MILLIS = 2_000;

  /** After so long, a lock that is still undecided shows in the metric. */
  private static final long BLOCKED_MILLIS = 3_500;

  private Simulation simulation;

  @BeforeEach
  void growFromThreeNodes(@TempDir Path directory) {
    simulation = Simulation.prepare(new Setup(1, 2 * ZONES, 1, Set.of(), true), directory);
    List<SimulatedNode> nodes = simulation.nodes;
    for (SimulatedNode node : nodes) {
      node.makeFallible();
      node.rack = "zone-" + nodes.indexOf(node) % ZONES;
      node.founders = ZONES;
    }
    List<SimulatedNode> founders = nodes.subList(0, ZONES);
    founders.forEach(SimulatedNode::start);
    simulation.await("ring", () -> founders.stream().allMatch(SimulatedNode::isServing));
    for (SimulatedNode joiner : nodes.subList(ZONES, nodes.size())) {
      joiner.start();
      awaitOk(nodes.get(0), "RING", "JOIN", joiner);
    }
    awaitOk(nodes.get(0), "RING", "COMMIT");
    awaitSettled();
    simulation.setLevel("default", Consistency.LINEARIZABLE);
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @Test
  void killedZone_causesNoErrorAndBlocksNoKey() {
    loseEachZone(node -> {
      node.kill();
      node.disk().losePower();
      return node::start;
    });
  }

  @Test
  void silentZone_causesNoErrorAndBlocksNoKey() {
    loseEachZone(SimulatedNode::pause);
  }

  /**
   * @param fault makes a node fail, and returns what brings it back
   */
  private void loseEachZone(Function<SimulatedNode, Runnable> fault) {
    for (int zone = 0; zone < ZONES; zone++) {
      awaitSettled();
      List<SimulatedNode> lost =
          List.of(simulation.nodes.get(zone), simulation.nodes.get(zone + ZONES));
      List<SimulatedNode> others =
          simulation.nodes.stream().filter(node -> !lost.contains(node)).toList();
      List<SteadyClient> clients = startClients(zone);
      simulation.time.advanceMillis(50);
      loseLastRecordsTo(lost);
      List<Runnable> repairs = lost.stream().map(fault).toList();
      simulation.time.advanceMillis(50);
      clients.forEach(SteadyClient::stop);
      simulation.time.advanceMillis(BLOCKED_MILLIS);

      for (SimulatedNode node : others) {
        assertEquals(0, node.count("transaction.blocked-keys"), "blocked keys at " + node);
      }
      for (SteadyClient client : clients) {
        if (others.contains(client.node)) {
          long waitedMillis = client.finishWithoutErrors();
          assertTrue(waitedMillis < MAX_WAIT_MILLIS, "a client has waited " + waitedMillis + " ms");
        }
        assertCounterGoesOn(client, simulation.any(others));
      }
      repairs.forEach(Runnable::run);
    }
  }

  /** So that the zone fails while executors wait for its witnesses, whatever their timing. */
  private void loseLastRecordsTo(List<SimulatedNode> zone) {
    List<String> addresses = zone.stream().map(node -> node.address).toList();
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      boolean isLost = addresses.contains(to) && FaultSchedule.isOfStep(message, "StoreRecord");
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(drawnNanos), false);
    });
    simulation.time.advanceMillis(20);
    simulation.network.setWeather(VirtualNetwork.Weather.FAIR);
  }

  private List<SteadyClient> startClients(int round) {
    List<SteadyClient> clients = new ArrayList<>();
    for (SimulatedNode node : simulation.nodes) {
      for (int i = 0; i < KEYS_PER_NODE; i++) {
        clients.add(new SteadyClient(simulation, node, 0, "INCR", round + ":" + clients.size()));
      }
    }
    return clients;
  }

  private void assertCounterGoesOn(SteadyClient client, SimulatedNode at) {
    Call next = ask(at, client.calls.get(0).words);
    assertTrue(next.isAcknowledged(), next.toString());
    long counted = Long.parseLong(next.texts().get(0)) - 1;
    long acknowledged = client.calls.stream().filter(Call::isAcknowledged).count();
    assertTrue(acknowledged <= counted && counted <= client.calls.size(), next.toString());
  }

  private void awaitSettled() {
    simulation.awaitConvergence();
    simulation.nodes.forEach(node -> awaitOk(node, "RING", "OKTOSTOP"));
  }

  private void awaitOk(SimulatedNode node, Object... words) {
    simulation.await("OK to " + List.of(words), () -> ask(node, words).isAcknowledged());
  }

  private Call ask(SimulatedNode node, Object... words) {
    return simulation.query(new Connection(simulation, node), List.of(new Call(words).orError("")));
  }
}
