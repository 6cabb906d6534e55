package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.Ownership;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A simulated cluster that begins with some of its nodes, and holds some keys. */
@NullMarked
abstract class ScalingFixture extends GatewayFixture {
  /** Longer than any member waits before it admits a node. */
  static final long PATIENCE_MILLIS = 25_000;

  private static final int KEYS = 40;

  /** Six nodes, of which the first few are the seeds of all. None is started. */
  void prepareSix(long seed, int seeds, boolean autoJoins) {
    simulation = Simulation.prepare(new Setup(seed, 6, 1, Set.of(), true), directory);
    for (SimulatedNode node : simulation.nodes) {
      node.founders = seeds;
      node.autoJoins = autoJoins;
      node.makeDiskFallible();
    }
  }

  /** Starts so many of six nodes with automatic joins, and writes the keys. */
  void startWith(long seed, int members) {
    prepareSix(seed, Math.min(members, 3), true);
    startNodes(0, members);
    awaitMembers(0, members);
    writeKeys();
  }

  List<SimulatedNode> range(int from, int to) {
    return simulation.nodes.subList(from, to);
  }

  void startNodes(int from, int to) {
    range(from, to).forEach(SimulatedNode::start);
  }

  void writeKeys() {
    InlineClient client = at(member(0));
    IntStream.range(0, KEYS)
        .forEach(
            i -> client.expect("SET k" + i + " v", "+OK").expect("RPUSH l" + i + " a b", ":2"));
  }

  void assertKeysAt(SimulatedNode node) {
    InlineClient client = at(node);
    IntStream.range(0, KEYS)
        .forEach(i -> client.expect("GET k" + i, "$1 v").expect("LLEN l" + i, ":2"));
  }

  /** Waits until these nodes are ready, agree that they are the members, and nothing moves. */
  void awaitMembers(int from, int to) {
    List<String> names = range(from, to).stream().map(node -> node.name).toList();
    simulation.await(
        () -> "ring of " + names + ", but " + range(from, to).stream().map(this::describe).toList(),
        () -> range(from, to).stream().allMatch(node -> hasSettled(node, names)),
        120_000);
    assertEquals(1, range(from, to).stream().map(it -> ringOf(it).clusterId()).distinct().count());
  }

  private String describe(SimulatedNode node) {
    return node.isRunning() ? membersAt(node) + " " + ringOf(node).state().byCode() : "down";
  }

  private static boolean hasSettled(SimulatedNode node, List<String> names) {
    Ownership ownership = node.isRunning() ? ringOf(node).ownership() : null;
    return ownership != null
        && ringOf(node).state().isReady()
        && membersAt(node).equals(names)
        && node.admin().seats().stream().noneMatch(seat -> seat.status() == Status.LEAVING)
        && node.admin().unconfirmedOf(ringOf(node).self()) == 0
        && ownership.all().anyMatch(owners -> owners.include(ringOf(node).self()))
        && ownership.all().allMatch(owners -> owners.committed().equals(owners.wanted()));
  }

  static List<String> membersAt(SimulatedNode node) {
    return ringOf(node).members().stream().map(peer -> peer.member().name().value()).toList();
  }

  /** What one node knows of another; null for nothing. */
  static @Nullable Status statusAt(SimulatedNode node, SimulatedNode of) {
    return node.admin().seats().stream()
        .filter(seat -> seat.name().value().equals(of.name))
        .map(MemberState::status)
        .findAny()
        .orElse(null);
  }

  /** Messages are lost, doubled and late from now on. */
  void worsenNetwork() {
    simulation.network.worsen(0.05, 0.05, 300);
  }

  static void loseDisk(SimulatedNode node) {
    node.kill();
    node.disk().erase();
  }

  static void losePower(SimulatedNode node) {
    node.kill();
    node.disk().losePower();
  }
}
