package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.MemberState.Status;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members admit waiting nodes under {@code cluster.auto-join}. */
@NullMarked
@Tag("slow")
class AutoJoinTest extends ScalingFixture {
  private void assertKeepsWaiting(SimulatedNode node) {
    pass(PATIENCE_MILLIS);
    assertEquals(Status.WAITING, statusAt(member(0), node));
  }

  @Test
  void withoutTheSetting_aNodeWaits() {
    prepareSix(1, 3, false);
    startNodes(0, 3);
    awaitMembers(0, 3);
    member(3).autoJoins = true;

    member(3).start();

    assertKeepsWaiting(member(3));
  }

  @Test
  void nodesThatStartWithinSeconds_joinTogether() {
    startWith(1, 3);

    for (SimulatedNode node : range(3, 6)) {
      node.start();
      pass(2_000);
    }

    simulation.await("a join", () -> membersAt(member(0)).size() > 3);
    assertEquals(6, membersAt(member(0)).size());
    awaitMembers(0, 6);
    assertKeysAt(member(5));
  }

  @Test
  void newClusterWithMoreNodesThanSeeds_formsOneRing() {
    startWith(1, 6);

    assertKeysAt(member(5));
  }

  @Test
  void singleNode_growsToThree() {
    startWith(1, 1);

    range(0, 3).forEach(node -> node.founders = 3);
    startNodes(1, 3);
    awaitMembers(0, 3);

    member(0).kill();
    assertKeysAt(member(2));
  }

  @Test
  void operatorsPlan_holdsTheJoinUp_andIsNotCommitted() {
    startWith(1, 3);
    at(member(1)).expect("RING WEIGHT n2 2", "+OK");

    member(3).start();

    assertKeepsWaiting(member(3));
    at(member(1)).expect("RING CLEAR", "+OK");
    awaitMembers(0, 4);
    assertTrue(member(0).admin().seats().stream().allMatch(seat -> seat.member().weight() == 1));
  }

  @Test
  void nodeThatIsDrainedOrDown_isNotAdmitted() {
    startWith(1, 3);
    startNodes(3, 5);
    pass(1_000);

    at(member(3)).expect("RING DRAIN", "+OK");
    member(4).kill();

    assertKeepsWaiting(member(3));
    assertEquals(Status.WAITING, statusAt(member(0), member(4)));
  }

  @Test
  void memberInAMinority_admitsNobody() {
    startWith(1, 3);
    range(1, 3).forEach(SimulatedNode::kill);

    member(3).start();

    assertKeepsWaiting(member(3));
    startNodes(1, 3);
    awaitMembers(0, 4);
  }

  @Test
  void nodeThatKeepsRestarting_doesNotHoldTheOthersUpForEver() {
    startWith(1, 3);
    member(3).start();

    for (int starts = 0; statusAt(member(0), member(3)) != Status.MEMBER; starts++) {
      assertTrue(starts < 20, "n3 still waits");
      member(4).kill();
      pass(500);
      member(4).start();
      pass(3_000);
    }

    assertEquals(Status.WAITING, statusAt(member(0), member(4)));
  }

  @Test
  void oneMemberWithAutoJoinAdmits_andTheOthersTakeItsLeaves() {
    prepareSix(1, 3, true);
    range(0, 2).forEach(other -> other.autoJoins = false);
    startNodes(0, 3);
    awaitMembers(0, 3);
    writeKeys();

    member(3).start();
    awaitMembers(0, 4);
    at(member(3)).expect("RING RETIRE", "+OK");
    awaitMembers(0, 3);

    assertKeysAt(member(0));
  }

  /** Either side dies just before or after the admission, or during the moves. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void join_outlastsDeathsAndABadNetwork(int seed) {
    startWith(seed, 3);
    worsenNetwork();
    startNodes(3, 6);
    SimulatedNode victim = member(seed % 2 == 0 ? 0 : 4);

    if (seed < 2) {
      pass(4_900);
    } else {
      simulation.time.runUntil(() -> membersAt(member(0)).size() > 3, 60_000);
      pass(List.of(0, 30, 500).get(seed / 2 - 1));
    }
    losePower(victim);
    pass(simulation.random.nextLong(10_000));
    victim.start();

    awaitMembers(0, 6);
    simulation.network.heal();
    simulation.awaitConvergence();
    assertKeysAt(member(4));
  }
}
