package io.cartwheel.server.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.kubernetes.HookRig.FakePod;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The hook's rules, in virtual time. */
@NullMarked
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PreStopTest {
  private HookRig rig = new HookRig(1, 3);

  @AfterEach
  void close() {
    rig.close();
  }

  private void begin(long seed, int members) {
    rig.close();
    rig = new HookRig(seed, members);
  }

  private void assertWaits(FakePod pod, String reason) {
    rig.pass(200_000);
    assertFalse(pod.hasEnded, rig.log());
    assertFalse(pod.isDrained, rig.log());
    assertTrue(rig.log().contains("prestop: waiting: " + reason), rig.log());
  }

  private void assertEndsWithin(long millis, FakePod pod) {
    rig.pass(millis);
    assertTrue(pod.hasEnded, rig.log());
  }

  @Test
  void besideAMissingMember_waitsAndRepeatsWhy_thenDrainsAndServesOnForAMoment() {
    rig.pod(0).isDown = true;
    FakePod pod = rig.pod(2).terminate();

    assertWaits(pod, "db-0 is away");
    assertEquals(7, rig.log().lines().count(), rig.log());

    rig.pod(0).isDown = false;
    rig.pass(4_000);
    assertTrue(pod.isDrained && !pod.hasEnded, rig.log());
    assertEndsWithin(4_000, pod);
    assertFalse(pod.isLeaving);
  }

  @Test
  void hooksThatRunAtOnce_goOneAfterTheOther() {
    for (int seed = 0; seed < 60; seed++) {
      begin(seed, 3);
      List<FakePod> terminating = rig.pods.subList(seed % 2, 3);
      boolean wereDrained = seed % 3 == 0;
      terminating.forEach(pod -> pod.terminate().isDrained = wereDrained);

      for (int ended = 1; ended <= terminating.size(); ended++) {
        rig.pass(60_000);
        assertEquals(ended, terminating.stream().filter(pod -> pod.hasEnded).count(), rig.log());
        for (FakePod restarted : terminating) {
          restarted.isDown = false;
          restarted.isDrained &= !restarted.hasEnded;
        }
      }
    }
  }

  @Test
  void memberThatFailsDuringTheDrain_makesTheHookWaitAgain() {
    FakePod pod = rig.pod(2).terminate();
    rig.pass(2_000);
    assertTrue(pod.isDrained);

    rig.pod(0).isDown = true;

    assertWaits(pod, "db-0 is away");
  }

  @Test
  void failedLoginOrHandshake_isNoPermission_butEndsWhenAllStop() {
    for (IOException failure :
        List.of(new ErrorReplyException("WRONGPASS no"), new SSLHandshakeException("no"))) {
      begin(1, 3);
      FakePod pod = rig.pod(2).terminate();
      pod.failure = failure;
      assertWaits(pod, "cannot ask the node");

      rig.scale = new Scale.None("scaled to zero");

      assertEndsWithin(2_000, pod);
    }
  }

  @Test
  void withoutAnAnswerFromKubernetes_waits() {
    rig.scale = new Scale.Unknown("no answer");

    assertWaits(rig.pod(2).terminate(), "no answer");
  }

  @Test
  void whenAllStop_nobodyLeavesOrWaits() {
    begin(1, 6);
    rig.scale = new Scale.None("scaled to zero");

    rig.pods.forEach(FakePod::terminate);
    rig.pass(6_000);

    assertTrue(rig.pods.stream().allMatch(pod -> pod.hasEnded && !pod.isLeaving), rig.log());
  }

  @Test
  void singleMemberOrOneThatDoesNotServe_stopsAtOnce() {
    List<Consumer<FakePod>> cases =
        List.of(
            pod -> rig.pods.subList(1, 3).forEach(other -> other.isMember = false),
            pod -> pod.state = NodeState.OK.with(Condition.NO_QUORUM, "no quorum"),
            pod -> pod.state = NodeState.OK.with(Condition.NO_RING, "waiting for seeds"),
            pod -> pod.failure = new ConnectException("refused"),
            pod -> pod.failure = new ErrorReplyException("LOADING no users"));
    for (Consumer<FakePod> arrange : cases) {
      begin(1, 3);
      rig.scale = new Scale.Unknown("no answer");
      rig.pod(1).isDown = true;
      arrange.accept(rig.pod(0));

      assertEndsWithin(1_500, rig.pod(0).terminate());
    }
  }

  @Test
  void memberThatWarmsUp_stillCountsAsServing() {
    rig.pod(0).isDown = true;
    rig.pod(2).state = NodeState.OK.with(Condition.WARMING_UP, "warming up");

    assertWaits(rig.pod(2).terminate(), "db-0 is away");
  }

  @Test
  void frozenNode_stopsAfterAMinute() {
    FakePod pod = rig.pod(2).terminate();
    pod.failure = new SocketTimeoutException("timed out");

    rig.pass(55_000);

    assertFalse(pod.hasEnded);
    assertEndsWithin(10_000, pod);
  }

  @Test
  void podsFromTheReplicasOrNUpward_leave_andEndOnceTheyHaveLeft() {
    for (int replicas : List.of(1, 3, 4)) {
      begin(1, 6);
      rig.scale = new Scale.Wanted(replicas);
      rig.pods.subList(replicas, 6).forEach(FakePod::terminate);

      assertWaits(rig.pod(5), "the node is handing over its data");
      for (FakePod pod : rig.pods) {
        assertEquals(pod.pod.ordinal() >= Math.max(replicas, 3), pod.isLeaving);
        assertFalse(pod.hasEnded, rig.log());
        pod.isMember = !pod.isLeaving;
      }
      assertEndsWithin(8_000, rig.pod(5));
    }
  }

  @Test
  void surplusPod_waitsWhileItsNodeRefusesToLeave() {
    begin(1, 4);
    rig.scale = new Scale.Wanted(3);
    FakePod pod = rig.pod(3).terminate();
    pod.refusalToRetire = "a change is planned";
    assertWaits(pod, "the node cannot leave the ring: a change is planned");

    pod.refusalToRetire = null;
    rig.pass(7_000);

    assertTrue(pod.isLeaving);
  }

  @Test
  void surplusPods_doNotTakeTheRingBelowN() {
    begin(1, 5);
    rig.pod(2).isMember = false;
    rig.scale = new Scale.Wanted(3);
    rig.pod(3).terminate();

    assertWaits(rig.pod(4).terminate(), "the node cannot leave the ring: 2 members would remain");
    assertFalse(rig.pod(3).isLeaving || rig.pod(4).isLeaving);
  }

  @Test
  void waitingNodeThatIsAdmittedAtTheLastMoment_leaves() {
    begin(1, 4);
    rig.scale = new Scale.Wanted(3);
    FakePod pod = rig.pod(3).terminate();
    pod.state = NodeState.OK.with(Condition.NO_RING, "not a member yet");
    rig.pass(500);

    pod.state = NodeState.OK;

    assertWaits(pod, "the node is handing over its data");
  }

  @Test
  void anotherPodsNode_isLeftAlone() {
    assertWaits(rig.pod(0).terminateAs(new Pod("db", 5)), "the node is db-0, but the pod is db-5");
  }
}
