package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Build;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An empty member finds its ring although its seeds have left, or are empty themselves. */
@NullMarked
@Tag("slow")
class LostSeedsTest extends ScalingFixture {
  /** Its clusters have a version that an empty node must learn before it is let in. */
  private static final Build LATER_BUILD =
      new Build(new VersionRange(1, DataFormat.OLDEST_SERVED + 1), version -> true);

  @Test
  void memberWhoseSeedsHaveLeft_refillsFromThoseWhoDialIt() {
    refillWithoutSeeds(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void thatRefill_outlastsAPowerLossAtAnyStep(int seed) {
    refillWithoutSeeds(seed);
  }

  private void refillWithoutSeeds(int seed) {
    prepareSix(seed, 3, true);
    range(0, 6).forEach(node -> node.build = LATER_BUILD);
    startNodes(0, 6);
    awaitMembers(0, 6);
    writeKeys();
    range(0, 3).forEach(node -> at(node).expect("RING RETIRE", "+OK"));
    awaitMembers(3, 6);
    range(0, 3).forEach(SimulatedNode::kill);
    SimulatedNode emptied = member(3 + seed % 3);
    emptied.autoJoins = false;

    loseDisk(emptied);
    worsenNetwork();
    emptied.start();
    pass(seed * 60L);
    losePower(emptied);
    emptied.start();

    awaitMembers(3, 6);
    simulation.network.heal();
    pass(3_000);
    assertKeysAt(emptied);
  }

  @Test
  void emptiedSeeds_listenForMembersBeforeTheyFound() {
    long clusterId = emptyTheSeeds(true);
    separate(range(0, 3));

    startNodes(0, 3);
    pass(3_000);
    simulation.network.heal();

    assertReturnTo(clusterId);
  }

  @Test
  void dialledFounder_foundsNoRing() {
    dialOnly(0);
  }

  @Test
  void dialledSeed_keepsTheFounderFromFounding() {
    dialOnly(2);
  }

  @Test
  void strangerThatCouldFound_isWaitedFor() {
    prepareSix(1, 3, true);
    range(0, 3).forEach(node -> node.firstSeed = 1);
    startNodes(1, 3);
    pass(2_000);

    member(0).start();
    pass(3_000);

    assertFalse(member(1).isServing());
    awaitMembers(0, 3);
  }

  /** Only the handshakes get through to this seed: each message of the other members is lost. */
  private void dialOnly(int index) {
    long clusterId = emptyTheSeeds(false);
    SimulatedNode dialled = member(index);
    separate(range(0, 3).stream().filter(seed -> seed != dialled).toList());
    List<String> others = range(3, 6).stream().map(node -> node.address).toList();
    simulation.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(others.contains(from) ? List.of() : List.of(nanos), false));

    dialled.start();
    pass(500);
    startNodes(0, 3);
    pass(10_000);

    range(0, 3).forEach(seed -> assertFalse(seed.isServing(), seed + " has a ring"));
    simulation.network.heal();
    assertReturnTo(clusterId);
  }

  @Test
  void calledSeed_foundsAgainOnceItsCallerIsEmptyToo() {
    prepareSix(1, 2, false);
    startNodes(0, 2);
    awaitMembers(0, 2);
    loseDisk(member(0));
    simulation.network.setWeather(
        (from, to, message, nanos) -> new VirtualNetwork.Passage(List.of(), false));
    member(0).start();
    pass(500);
    assertEquals("waiting for the ring of node n1", ringOf(member(0)).notReadyReason());

    loseDisk(member(1));
    simulation.network.heal();
    member(1).start();

    awaitMembers(0, 2);
  }

  /** Returns the cluster's id. */
  private long emptyTheSeeds(boolean autoJoins) {
    startWith(1, 6);
    for (SimulatedNode seed : range(0, 3)) {
      loseDisk(seed);
      seed.autoJoins = autoJoins;
    }
    return ringOf(member(3)).clusterId();
  }

  private void separate(List<SimulatedNode> seeds) {
    seeds.forEach(
        seed -> range(3, 6).forEach(other -> simulation.network.cut(seed.address, other.address)));
  }

  private void assertReturnTo(long clusterId) {
    simulation.await("rings", () -> range(0, 3).stream().allMatch(SimulatedNode::isServing));
    range(0, 3).forEach(seed -> assertEquals(clusterId, ringOf(seed).clusterId()));
  }
}
