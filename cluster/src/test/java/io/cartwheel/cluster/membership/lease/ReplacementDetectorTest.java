package io.cartwheel.cluster.membership.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.membership.SimulatedMember;
import io.cartwheel.cluster.membership.gossip.ClusterBootstrap;
import io.cartwheel.cluster.membership.gossip.FirstRing;
import io.cartwheel.cluster.membership.gossip.FoundingGuard;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Planner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ReplacementDetectorTest {
  private static final long GRACE_MILLIS = 3_000;
  private static final ClusterIdentity OWN = new ClusterIdentity(7, 0);
  private static final ClusterIdentity RESTORED = new ClusterIdentity(9, 7);
  private static final Member A = member("a", 1, 16379);
  private static final Member A_ON_ANOTHER_DISK = member("a", 2, 16379);

  private final SimulatedTime clock = new SimulatedTime(1);
  private final Set<NodeName> linked = new HashSet<>();
  private final List<RuntimeException> restarts = new ArrayList<>();

  @Test
  void otherCluster_restartsTheGateway_onlyAfterTheGrace() {
    ReplacementDetector detector = gatewayOf(OWN);
    assertNotNull(detector.onHandshake(A_ON_ANOTHER_DISK, RESTORED));
    clock.advanceMillis(GRACE_MILLIS - 1);
    assertNotNull(detector.onHandshake(A_ON_ANOTHER_DISK, RESTORED));
    assertEquals(List.of(), restarts);

    assertTrue(restartsFor(detector, A_ON_ANOTHER_DISK, RESTORED));
  }

  @Test
  void copyBesideALinkedMember_isIgnored() {
    linked.add(A.name());
    assertFalse(restartsFor(gatewayOf(OWN), member("b", 3, 16379), RESTORED));
  }

  @Test
  void answerOfAMember_beginsTheGraceAgain() {
    ReplacementDetector detector = gatewayOf(OWN);
    assertNotNull(detector.onHandshake(A_ON_ANOTHER_DISK, RESTORED));
    clock.advanceMillis(GRACE_MILLIS);

    assertNull(detector.onHandshake(A, OWN));
    assertNotNull(detector.onHandshake(A_ON_ANOTHER_DISK, RESTORED));

    assertEquals(List.of(), restarts);
  }

  @Test
  void nodesWithoutARing_andRefilledMembers_areNoOtherCluster() {
    for (ClusterIdentity theirs : List.of(ClusterIdentity.NONE, new ClusterIdentity(0, 7), OWN)) {
      assertFalse(restartsFor(gatewayOf(OWN), A_ON_ANOTHER_DISK, theirs), theirs::toString);
    }
  }

  @Test
  void ringThatOneNodeFoundsAgain_isToldByItsDataDirectory() {
    ClusterIdentity same = new ClusterIdentity(PartitionTable.origin(List.of(A.name())), 0);
    assertFalse(restartsFor(gatewayOf(same), A, same));
    assertTrue(restartsFor(gatewayOf(same), A_ON_ANOTHER_DISK, same));
  }

  private boolean restartsFor(ReplacementDetector detector, Member peer, ClusterIdentity theirs) {
    detector.onHandshake(peer, theirs);
    clock.advanceMillis(GRACE_MILLIS);
    detector.onHandshake(peer, theirs);
    return !restarts.isEmpty();
  }

  private ReplacementDetector gatewayOf(ClusterIdentity cluster) {
    ClusterBootstrap bootstrap =
        new ClusterBootstrap(
            member("gateway", 99, 0),
            List.of(A.peerAddress()),
            8,
            SimulatedMember.KEYSPACES,
            new FoundingGuard(false),
            FirstRing.FROM_ANY_MEMBER);
    bootstrap.onTold(
        A.name(),
        new Control.TellTable(
            cluster.id(),
            List.of(MemberState.of(A, MemberState.Status.MEMBER)),
            Planner.firstTable(List.of(A), 1, 8),
            null));
    return new ReplacementDetector(
        bootstrap,
        linked::contains,
        clock,
        TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS),
        restarts::add);
  }

  private static Member member(String name, long dataId, int peerPort) {
    return new Member(
        new NodeName(name), dataId, name + ":" + peerPort, name + ":6379", name + ":7379", "", 1);
  }
}
