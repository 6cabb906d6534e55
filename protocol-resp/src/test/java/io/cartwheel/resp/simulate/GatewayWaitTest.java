package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Partitions move to a member once the gateways have connected to it. */
@Tag("slow")
class GatewayWaitTest extends GatewayFixture {
  private static final int KEYS = 20;

  private SimulatedNode gateway;
  private InlineClient client;
  private int count;

  private void startWithNewcomers(int newcomers, Consistency level) {
    prepare(3 + newcomers);
    simulation.nodes.forEach(node -> node.founders = 3);
    simulation.nodes.subList(0, 3).forEach(SimulatedNode::start);
    pass(2_000);
    at(member(0)).expect("RING KEYSPACE SET default CONSISTENCY " + level.word(), "+OK");
    pass(5_000);
    simulation.nodes.subList(3, 3 + newcomers).forEach(SimulatedNode::start);
    pass(2_000);
    gateway = startGateway();
    client = at(gateway);
  }

  private void cutGatewayFrom(int... members) {
    IntStream.of(members).forEach(i -> simulation.network.cut(gateway.address, member(i).address));
  }

  private void change(String... steps) {
    InlineClient operator = at(member(0));
    List.of(steps).forEach(step -> operator.expect("RING " + step, "+OK"));
    operator.expect("RING COMMIT", "+OK");
  }

  private void incrementAll() {
    count++;
    IntStream.range(0, KEYS).forEach(i -> client.expect("INCR k" + i, ":" + count));
    pass(200);
  }

  private void incrementFor(long millis) {
    for (long passed = 0; passed < millis; ) {
      passed += millisOf(this::incrementAll);
    }
  }

  private PartitionTable table() {
    return NodeProbe.ring(member(0).process().node()).requireTable();
  }

  private long copiesToMove() {
    return table().copiesToMove();
  }

  private long partitionsOf(SimulatedNode node) {
    NodeName name = new NodeName(node.name);
    return table().entries().stream().filter(entry -> entry.committed().contains(name)).count();
  }

  private long millisUntilMoved() {
    long passed = 0;
    while (copiesToMove() > 0) {
      passed += millisOf(this::incrementAll);
      assertTrue(passed < 120_000, copiesToMove() + " copies are left");
    }
    return passed;
  }

  @ParameterizedTest
  @EnumSource
  void gatewayThatConnectsLateToNewMembers_answersNoError(Consistency level) {
    startWithNewcomers(3, level);
    cutGatewayFrom(3, 4, 5);
    change("JOIN n3", "JOIN n4", "JOIN n5");

    incrementFor(30_000);
    simulation.network.heal();

    assertTrue(millisUntilMoved() < 25_000, "the moves do not wait for the limit");
    incrementFor(1_000);
  }

  @Test
  void gatewayThatStallsBeforeItConnects_isStillAwaited() {
    startWithNewcomers(3, Consistency.TRANSACTIONAL);
    cutGatewayFrom(3, 4, 5);
    change("JOIN n3", "JOIN n4", "JOIN n5");
    long planned = copiesToMove();
    pass(1_000);

    gateway.setPaused(true);
    pass(6_000);
    gateway.setPaused(false);
    pass(2_000);
    incrementFor(10_000);

    assertEquals(planned, copiesToMove());
  }

  @Test
  void ownersThatChangePlaces_beginNoFurtherWait() {
    startWithNewcomers(1, Consistency.EVENTUAL);
    at(member(0)).expect("RING KEYSPACE SET one: N 1 R 1 W 1", "+OK");
    pass(5_000);
    cutGatewayFrom(3);

    change("JOIN n3");
    pass(75_000);

    assertTrue(
        table().entries().stream().allMatch(e -> e.committed().equals(e.placing().wanted())));
  }

  @Test
  void gatewayThatNeverConnects_holdsUpAChangeForOneMinute() {
    startWithNewcomers(1, Consistency.TRANSACTIONAL);
    cutGatewayFrom(3);
    change("JOIN n3");
    long planned = copiesToMove();

    incrementFor(55_000);

    assertEquals(planned, copiesToMove());
    assertTrue(millisUntilMoved() < 20_000);
  }

  @Test
  void takerThatIsDown_usesUpNoneOfThatMinute() {
    startWithNewcomers(1, Consistency.TRANSACTIONAL);
    cutGatewayFrom(3);
    change("JOIN n3");
    long planned = copiesToMove();
    pass(2_000);

    member(3).kill();
    pass(70_000);
    member(3).start();
    incrementFor(20_000);

    assertEquals(planned, copiesToMove());
  }

  @Test
  void laterChange_waitsAgain() {
    startWithNewcomers(1, Consistency.TRANSACTIONAL);
    change("JOIN n3");
    assertTrue(millisUntilMoved() < 20_000);
    incrementFor(5_000);
    cutGatewayFrom(3);
    pass(3_000);
    long owned = partitionsOf(member(3));

    change("WEIGHT n3 2");
    incrementFor(20_000);

    assertEquals(owned, partitionsOf(member(3)));
    simulation.network.heal();
    assertTrue(millisUntilMoved() < 20_000);
    assertTrue(partitionsOf(member(3)) > owned);
  }
}
