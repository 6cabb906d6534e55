package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway locks all owners of a key while it fetches the key. */
@NullMarked
@Tag("slow")
class ParallelLocksTest extends GatewayFixture {
  /** The deliveries of the lock requests that the network holds back. */
  private final List<Runnable> held = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void uncontendedWrite_takesTwoRoundTrips(int members) {
    InlineClient client = at(startSteadyWithGateway(members));

    for (int i = 0; i < 24; i++) {
      int key = i / 2;
      String count = ":" + (1 + i % 2);
      assertEquals(2, roundTripsOf(() -> client.expect("SET s" + key + " v", "+OK")));
      assertEquals(2, roundTripsOf(() -> client.expect("INCR n" + key, count)));
      assertEquals(
          2, roundTripsOf(() -> client.expect("HSET h" + key + " f" + count + " v", ":1")));
    }
  }

  /**
   * A member locks only a quorum, so the third owner answers the gateway before it has the rows.
   */
  @Test
  void gatewayThatWaitsForAMembersLocks_runsNoAttemptInVain() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    InlineClient atMember = at(ownersOf("n").get(0));
    InlineClient atGateway = at(gateway);
    String script = "EVAL \"return redis.call('INCR', KEYS[1])\" 2 n other";

    for (int i = 0; i < 20; i++) {
      atMember.send(script);
      pass(i % 4);
      atGateway.send(script);
      assertNotEquals(atMember.reply(), atGateway.reply());
      pass(10);
    }

    atGateway.expect("GET n", "$2 40");
    assertEquals(0, gateway.count("transaction.stale-reads"));
  }

  @Test
  void ownerThatRestartsBetweenTwoLockRequests_letsNoNumberRepeat() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    List<SimulatedNode> owners = ownersOf("n");
    InlineClient first = incrementHalfway(gateway);
    restart(owners.get(0));
    release();

    // The third owner locks only itself and the restarted one.
    InlineClient second = at(owners.get(2)).send("INCR n");
    pass(20);
    assertFalse(second.hasReply(), "a quorum has met no lock");
    gateway.setPaused(false);

    assertCountedOnce(first, second);
  }

  @Test
  void writeBetweenARestartAndTheLastLocks_isNotOverwritten() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    List<SimulatedNode> owners = ownersOf("n");
    InlineClient first = incrementHalfway(gateway);
    restart(owners.get(0));

    at(owners.get(2)).expect("INCR n", ":2");
    release();
    gateway.setPaused(false);

    assertEquals(":3", first.reply());
  }

  @Test
  void ownerThatLeavesBetweenTwoLockRequests_letsNoNumberRepeat() {
    SimulatedNode gateway = startSteadyWithGateway(5);
    List<SimulatedNode> owners = ownersOf("n");
    InlineClient first = incrementHalfway(gateway);
    at(owners.get(1)).expect("RING LEAVE " + owners.get(1).name, "+").expect("RING COMMIT", "+");
    pass(700);
    Owners moving = NodeProbe.ownersOf(member(0).process().node(), new Key(new byte[] {'n'}));
    assertFalse(moving.target().contains(new NodeName(owners.get(1).name)), "the move has begun");

    InlineClient second = at(owners.get(2)).send("INCR n");
    release();
    gateway.setPaused(false);

    assertCountedOnce(first, second);
    simulation.await("end of the move", () -> !ownersOf("n").contains(owners.get(1)));
    first.expect("INCR n", ":4");
  }

  @Test
  void keysWithBlindWrites_areLockedInOrder() {
    InlineClient client = at(startSteadyWithGateway(3));

    simulation.setKeyspace("blind:", "CONSISTENCY", "eventual", "FORCE");
    pass(3_000);
    holdClaims(simulation.gateways.all.get(0), simulation.nodes);

    client.expect("MSETNX blind:a 1 blind:b 1", ":1");

    assertEquals(0, held.size());
  }

  @Test
  void keysOfLinkedSites_areLockedInOrder() {
    InlineClient client = at(startLinkedWithGateway());
    holdClaims(simulation.gateways.all.get(0), simulation.nodes);

    client.expect("INCR n", ":1");

    assertEquals(0, held.size());
  }

  private SimulatedNode startLinkedWithGateway() {
    prepare(3);
    Simulation other =
        new Simulation(new Setup(1, 3, 1, Set.of(), true, 1), directory, false, simulation);
    for (Simulation site : simulation.sites) {
      site.nodes.forEach(node -> node.hasSitePort = true);
      site.startAt(Consistency.TRANSACTIONAL);
    }
    new LinkedSites(simulation, other).link();
    SimulatedNode gateway = startGateway();
    pass(3_000);
    return gateway;
  }

  @Test
  void ownerThatTheGatewayCannotReach_isNotLocked() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    simulation.network.cut(gateway.address, ownersOf("n").get(1).address);
    pass(3_000);
    InlineClient client = at(gateway);

    for (int i = 1; i <= 200; i++) {
      String count = ":" + i;
      long millis = millisOf(() -> client.expect("INCR n", count));
      assertTrue(millis < 30, count + " took " + millis + " ms");
    }
  }

  /** Stalls the gateway when only the coordinator has got its requests for the second increment. */
  private InlineClient incrementHalfway(SimulatedNode gateway) {
    InlineClient client = at(gateway).expect("INCR n", ":1");
    pass(100);
    holdClaims(gateway, ownersOf("n").subList(1, 3));
    client.send("INCR n");
    pass(3);
    gateway.setPaused(true);
    assertFalse(held.isEmpty());
    return client;
  }

  private void holdClaims(SimulatedNode gateway, List<SimulatedNode> owners) {
    simulation.network.setWeather((from, to, message, nanos) -> {
      boolean isHeld =
          from.equals(gateway.address)
              && owners.stream().anyMatch(owner -> owner.address.equals(to))
              && FaultSchedule.isOfStep(message, "LockAll|LockAndFetch");
      if (isHeld) {
        held.add(() -> simulation.network.inject(from, to, message));
      }
      return new VirtualNetwork.Passage(isHeld ? List.of() : List.of(nanos), false);
    });
  }

  private void release() {
    simulation.network.setWeather(VirtualNetwork.Weather.FAIR);
    held.forEach(Runnable::run);
    pass(5);
  }

  private void restart(SimulatedNode owner) {
    owner.kill();
    owner.start();
    pass(1_500);
  }

  private static void assertCountedOnce(InlineClient first, InlineClient second) {
    assertEquals(List.of(":2", ":3"), Stream.of(first.reply(), second.reply()).sorted().toList());
  }
}
