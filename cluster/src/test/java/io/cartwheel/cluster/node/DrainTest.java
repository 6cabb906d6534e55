package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedCluster.keyspace;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.kit.VirtualNetwork.Passage;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node is drained, undrained and restarted while the clients of other nodes go on. */
@Tag("simulation")
class DrainTest extends ClusterWithClients {
  private static final int SEEDS = Tier.size(1, 3, 10);
  private static final long SLOW_NANOS = TestSettings.TIMEOUTS.request() * 1_500_000L;
  private static final NodeName FIRST = new NodeName("n0");

  private void drainKillAndRestart() {
    Machine drained = cluster.machine(0);
    await(admin(0)::drain);
    drained.kill();
    cluster.time.advanceMillis(20);
    drained.start();
    cluster.await(cluster::allSeeEachOther, "connections");
    cluster.time.advanceMillis(20);
  }

  @Test
  void drainedNodeThatIsKilled_failsNoReadModifyWrite() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      startWithClients(seed, false);
      drainKillAndRestart();
      assertEveryAppendIsThere();
    }
  }

  @Test
  void drainedNodeThatIsKilled_failsNoTransaction() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      startWithClients(seed, true);
      drainKillAndRestart();
      assertEveryPushIsThere();
    }
  }

  @Test
  void restartedNodeWithALateLink_coordinatesOnlyOnceItHasAll() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      startWithClients(seed, false);
      restartDrainedWithoutALink(1);
      // Longer than a request can wait.
      cluster.time.advanceMillis(TestSettings.TIMEOUTS.request() * 3L / 2);
      cluster.network.heal();
      cluster.await(cluster::allSeeEachOther, "connections");
      cluster.time.advanceMillis(20);

      assertEveryAppendIsThere();
      assertFalse(admin(2).isDrained(FIRST));
    }
  }

  @Test
  void restartedNode_givesUpOnAMissingMember_unlessItIsDrainedAgain() {
    start(3);
    restartDrainedWithoutALink(2);
    await(admin(0)::drain);
    cluster.time.advanceMillis(11_000);
    assertTrue(admin(1).isDrained(FIRST));

    restartDrainedWithoutALink(2);
    cluster.time.advanceMillis(9_000);
    assertTrue(admin(1).isDrained(FIRST));
    cluster.time.advanceMillis(2_000);
    assertNull(cluster.machine(0).node.ring().state().unreadyReason());

    cluster.machine(0).kill();
    cluster.machine(0).start();
    cluster.time.advanceMillis(500);
    assertFalse(admin(0).isDrained(FIRST), "a drain that has ended does not come back");
  }

  @Test
  void slowPeers_failNoRequest_whileADrainedNodeIsAway() {
    for (boolean inTransactions : List.of(false, true)) {
      startWithClients(1, inTransactions);
      restartDrainedWithoutALink(1);
      // Heartbeats are punctual, so the nodes are only busy.
      cluster.network.setWeather((from, to, message, fairNanos) ->
          new Passage(
              List.of(message instanceof Message.Reply ? SLOW_NANOS : fairNanos),
              message instanceof Control));
      cluster.time.advanceMillis(100);
      cluster.network.setWeather((from, to, message, fairNanos) ->
          new Passage(List.of(fairNanos), message instanceof Control));
      endClients();
      if (!inTransactions) {
        assertEveryAppendIsThere();
      }
    }
  }

  @Test
  void requestThatNeedsTheDrainedNode_failsAtItsFirstDeadline() {
    Keyspaces strict = new Keyspaces(List.of(keyspace("", 3, 3, 3)));
    for (Keyspaces keyspaces : List.of(new Keyspaces(List.of(keyspace("", 3, 2, 2))), strict)) {
      if (cluster != null) {
        cluster.close();
      }
      cluster = new SimulatedCluster(directory, 1, 3, 1, keyspaces);
      cluster.startAll();
      await(admin(0)::drain);
      cluster.machine(0).kill();
      for (int at = 1; at <= 2; at++) {
        var coordinator = cluster.machine(at).node.coordinator();
        // In the strict keyspace, it is the write's read that lacks its quorum.
        int w = keyspaces.equals(strict) ? 2 : 3;
        var write = WriteRequest.readModifyWrite(keys("k"), TestUpdates.append("a"), w);
        assertFailedInTime(cluster.get(at, "k", 3));
        assertFailedInTime(
            cluster.<Result<byte[]>>call(done -> coordinator.write(write, done), "the write"));
      }
    }
  }

  private static void assertFailedInTime(Result<?> result) {
    long millis = assertInstanceOf(Failure.NoQuorum.class, result.failure()).waitedMillis();
    assertTrue(millis < SLOW_NANOS / 1_000_000, millis + " ms");
  }

  private void restartDrainedWithoutALink(int peer) {
    Machine drained = cluster.machine(0);
    await(admin(0)::drain);
    drained.kill();
    cluster.time.advanceMillis(20);
    cluster.network.cut(drained.address(), cluster.machine(peer).address());
    drained.start();
  }

  @Test
  void drainAndUndrain_neverLeaveAKeyWithTwoCoordinators() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      startWithClients(seed, false);
      for (int round = 0; round < 2; round++) {
        await(admin(0)::drain);
        await(admin(0)::undrain);
        cluster.time.advanceMillis(10);
      }
      assertEveryAppendIsThere();
    }
  }

  @Test
  void drainedNode_isNotReady_butServesAndStores_untilItIsUndrained() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    int first = cluster.preferenceList("k").get(0).index;
    Machine drained = cluster.machine(first);
    List<Message> forwards = new ArrayList<>();
    cluster.onMessage =
        m -> forwards.addAll(m instanceof ForwardMessages.Forward ? List.of(m) : List.of());

    await(admin(first)::drain);
    assertNotNull(drained.node.ring().state().unreadyReason());
    assertTrue(admin((first + 1) % 3).isDrained(drained.name()));
    assertNull(cluster.set(first, "k", "v").failure());
    assertEquals(1, forwards.size());
    cluster.await(() -> !drained.row("k").isEmpty(), "its copy");

    await(admin(first)::undrain);
    assertNull(drained.node.ring().state().unreadyReason());
    assertNull(cluster.set(first, "k", "w").failure());
    assertEquals(1, forwards.size());
    assertEquals(List.of("w"), cluster.values(first, "k"));
  }

  @Test
  void allNodesDrained_stillServe() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.startAll();
    List.of(0, 1, 2).forEach(at -> await(admin(at)::drain));

    List.of(0, 1, 2).forEach(at -> assertNull(cluster.append(at, "k", "a").failure()));
    assertEquals(List.of("aaa"), cluster.values(0, "k"));
  }

  @Test
  void nextNodeMayStop_onlyOnceTheLastHasCaughtUp() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.startAll();
    cluster.await(() -> admin(0).obstaclesToStopping(FIRST).isEmpty(), "a whole cluster");
    await(admin(2)::drain);
    assertEquals(List.of("n2 is drained or stopping"), admin(0).obstaclesToStopping(FIRST));
    cluster.machine(2).kill();
    assertNull(cluster.set(0, "missed", "v").failure());
    cluster.time.advanceMillis(500);
    assertEquals(List.of("n2 is unreachable"), admin(1).obstaclesToStopping(FIRST));

    cluster.machine(2).start();
    cluster.await(() -> admin(0).obstaclesToStopping(FIRST).isEmpty(), "the next stop");

    assertEquals(1, cluster.machine(2).row("missed").count());
  }

  @Test
  void keyspaceThatNeedsTheNode_isNamed() {
    Keyspaces keyspaces =
        new Keyspaces(
            List.of(keyspace("", 3, 2, 2), keyspace("all:", 3, 1, 3), keyspace("1:", 1, 1, 1)));
    cluster = new SimulatedCluster(directory, 1, 3, 1, keyspaces);
    cluster.startAll();
    cluster.time.advanceMillis(1_000);

    assertEquals(
        List.of("the quorums of keyspace all: need every node", "keyspace 1: has no second copy"),
        admin(0).obstaclesToStopping(FIRST));
  }
}
