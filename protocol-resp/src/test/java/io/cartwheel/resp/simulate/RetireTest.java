package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.MemberState.Status;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code RING RETIRE}, and what becomes of a former member at its next start. */
@NullMarked
@Tag("slow")
class RetireTest extends ScalingFixture {
  /** Enough for a member to have its ring on the disk. */
  private static final int STORE_MILLIS = 30;

  private void retireFourth() {
    at(member(3)).expect("RING RETIRE", "+OK");
    awaitMembers(0, 3);
    pass(1_000);
  }

  /** Does not wait for the answer, by which time the handovers have begun. */
  private void beginToRetireFourth() {
    member(3).admin().retire(refusal -> {});
    assertTrue(
        simulation.time.runUntil(() -> statusAt(member(0), member(3)) == Status.LEAVING, 1_000));
    pass(STORE_MILLIS);
  }

  private void assertStaysOutsideAfterARestart() {
    long clusterId = ringOf(member(3)).clusterId();
    member(3).kill();
    member(3).start();
    pass(PATIENCE_MILLIS);
    assertEquals(clusterId, ringOf(member(3)).clusterId());
    assertEquals(Status.GONE, statusAt(member(3), member(3)));
    assertEquals(Status.GONE, statusAt(member(0), member(3)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void membersThatRetireAtOnce_handEverythingOver_andJoinAgainOnTheirDisks(int seed) {
    startWith(seed, 6);
    if (seed > 0) {
      worsenNetwork();
    }

    range(3, 6).forEach(node -> node.admin().retire(refusal -> assertEquals(null, refusal)));
    awaitMembers(0, 3);
    simulation.network.heal();
    pass(3_000);

    range(3, 6).forEach(SimulatedNode::kill);
    assertKeysAt(member(0));
    startNodes(3, 6);
    awaitMembers(0, 6);
    assertKeysAt(member(5));
  }

  /** The node dies before any handover, during them, or before it has stored that it is gone. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void nodeThatIsStartedDuringItsLeave_completesIt_andJoinsAgain(int seed) {
    startWith(seed, 4);
    beginToRetireFourth();
    worsenNetwork();
    if (seed < 4) {
      pass(seed * 150L);
    } else {
      simulation.time.runUntil(() -> statusAt(member(3), member(3)) == Status.GONE, 60_000);
    }

    losePower(member(3));
    member(3).start();

    simulation.await("a fresh start", () -> statusAt(member(0), member(3)) == Status.WAITING);
    awaitMembers(0, 4);
    simulation.network.heal();
    pass(3_000);
    assertKeysAt(member(3));
  }

  @Test
  void nodeThatLosesItsDiskDuringItsLeave_completesIt_andJoinsAgain() {
    startWith(1, 4);
    beginToRetireFourth();

    loseDisk(member(3));
    pass(3_000);
    member(3).start();

    awaitMembers(0, 4);
    assertKeysAt(member(3));
  }

  @Test
  void nodesThatRetireWhileTheyJoin_besideADeadMember_leaveOnceItIsBack() {
    startWith(1, 3);
    member(1).kill();
    startNodes(3, 6);
    simulation.await(
        "the join", () -> range(3, 6).stream().allMatch(it -> ringOf(it).ownership() != null));

    range(3, 6).forEach(node -> node.admin().retire(refusal -> assertEquals(null, refusal)));
    pass(5_000);
    member(1).start();

    awaitMembers(0, 3);
    pass(1_000);
    range(3, 6).forEach(SimulatedNode::kill);
    assertKeysAt(member(1));
  }

  @Test
  void retire_isRefusedWhileAChangeIsPlanned_andMayBeRepeated() {
    startWith(1, 4);
    InlineClient client = at(member(3)).expect("RING WEIGHT n2 2", "+OK");

    client
        .expect("RING RETIRE", "-ERR a change of n2 is planned")
        .expect("RING CLEAR", "+OK")
        .expect("RING RETIRE", "+OK")
        .expect("RING RETIRE", "+OK");

    awaitMembers(0, 3);
  }

  @Test
  void retire_isRefusedIfTooFewWouldRemain() {
    startWith(1, 3);

    at(member(2)).expect("RING RETIRE", "-ERR 2 members would remain for 3 copies");
  }

  @Test
  void nodeThatHasLeft_staysOutsideUntilItRestarts() {
    startWith(1, 4);
    retireFourth();

    pass(PATIENCE_MILLIS);

    assertEquals(Status.GONE, statusAt(member(0), member(3)));
  }

  @Test
  void withoutTheSetting_aNodeThatHasLeftStaysOutside() {
    startWith(1, 4);
    retireFourth();

    member(3).autoJoins = false;

    assertStaysOutsideAfterARestart();
  }

  @Test
  void nodeWhoseSeedsNameNoMember_foundsNoSecondRing() {
    startWith(1, 4);
    retireFourth();

    member(3).founders = 0;

    assertStaysOutsideAfterARestart();
  }

  @Test
  void removedNode_keepsItsRows_andStaysOutside() {
    startWith(1, 4);
    member(3).kill();
    pass(2_000);
    at(member(0)).expect("RING REMOVE n3", "+OK").expect("RING COMMIT", "+OK");
    awaitMembers(0, 3);
    member(3).start();
    pass(3_000);

    assertStaysOutsideAfterARestart();

    assertTrue(member(3).stores(NodeStore.ROWS));
  }
}
