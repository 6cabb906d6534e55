package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedCluster.keyspace;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.node.member.WarmUp;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node with much data restarts. Paused hints keep it from catching up. */
@Tag("long")
@Tag("simulation")
class WarmUpTest extends ClusterWithClients {
  private static final int SEEDS = Tier.size(1, 3, 10);
  private static final int VALUE_BYTES = 1 << 20;
  private static final NodeName FIRST = new NodeName("n0");

  private void fill() {
    String value = "v".repeat(VALUE_BYTES);
    for (int i = 0; i <= WarmUp.LEAST_BYTES / VALUE_BYTES; i++) {
      assertNull(cluster.set(1, "large" + i, value).failure());
    }
    cluster.time.advanceMillis(20);
  }

  private void start(Keyspaces keyspaces) {
    cluster = new SimulatedCluster(directory, 1, 3, 2, keyspaces);
    cluster.startAll();
  }

  private void startEmpty() {
    start(new Keyspaces(List.of(keyspace("", 3, 2, 2))));
  }

  private void killAndRestart() {
    List.of(1, 2).forEach(at -> cluster.machine(at).node.ring().hints().pause());
    cluster.machine(0).kill();
    cluster.time.advanceMillis(20);
    assertNull(cluster.set(1, "missed", "v").failure());
    cluster.machine(0).start();
    cluster.await(cluster::allSeeEachOther, "connections");
    cluster.time.advanceMillis(300);
  }

  private void beginWarmUp() {
    startEmpty();
    fill();
    killAndRestart();
    assertTrue(admin(1).isDrained(FIRST));
  }

  private void resumeHints() {
    List.of(1, 2).forEach(at -> cluster.machine(at).node.ring().hints().resume());
  }

  private void awaitReturn() {
    cluster.await(() -> !admin(1).isDrained(FIRST), "the end of the warm-up");
  }

  @Test
  void restartedNode_serves_butIsReadyOnlyOnceItHasItsHints() {
    beginWarmUp();
    assertEquals(DrainAdmin.WARMING_UP, cluster.machine(0).node.ring().state().unreadyReason());
    assertEquals(List.of("v"), cluster.values(0, "missed"));
    assertNull(cluster.append(0, "missed", "w").failure());
    assertFalse(admin(1).obstaclesToStopping(cluster.machine(1).name()).isEmpty());

    resumeHints();
    awaitReturn();

    assertNull(cluster.machine(0).node.ring().state().unreadyReason());
    assertEquals(List.of(), cluster.machine(1).storedHints());
    assertEquals(List.of("vw"), cluster.values(0, "missed"));
  }

  @Test
  void warmUpAfterADrain_failsNoRequest_andLosesNoUpdate() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      warmUpUnderClients(seed, false);
      assertEveryAppendIsThere();
      warmUpUnderClients(seed, true);
      assertEveryPushIsThere();
    }
  }

  private void warmUpUnderClients(int seed, boolean inTransactions) {
    startWithClients(seed, inTransactions);
    fill();
    await(admin(0)::drain);
    killAndRestart();
    assertTrue(admin(1).isDrained(FIRST));
    assertEquals(DrainAdmin.WARMING_UP, cluster.machine(0).node.ring().state().unreadyReason());
    resumeHints();
    awaitReturn();
    cluster.time.advanceMillis(20);
  }

  @Test
  void warmUp_endsWhenAnotherNodeFails() {
    beginWarmUp();
    cluster.machine(2).kill();
    cluster.time.advanceMillis(500);
    assertFalse(admin(1).isDrained(FIRST));
  }

  @Test
  void warmUp_endsWhenAnotherNodeDrains() {
    beginWarmUp();
    await(admin(2)::drain);
    cluster.time.advanceMillis(500);
    assertFalse(admin(1).isDrained(FIRST));
  }

  @Test
  void nodesThatCrashedTogether_doNotWaitForAMissingMember() {
    startEmpty();
    fill();
    List.of(0, 1, 2).forEach(at -> cluster.machine(at).kill());
    List.of(0, 1).forEach(at -> cluster.machine(at).start());
    cluster.time.advanceMillis(1_000);
    assertFalse(admin(0).isDrained(FIRST) && admin(1).isDrained(cluster.machine(1).name()));
    cluster.time.advanceMillis(2_500);
    List.of(0, 1)
        .forEach(at -> assertNull(cluster.machine(at).node.ring().state().unreadyReason()));
  }

  @Test
  void warmUp_hasATimeLimit() {
    beginWarmUp();
    cluster.time.advanceMillis(WarmUp.MAX_MILLIS);
    assertFalse(admin(1).isDrained(FIRST));
  }

  @Test
  void drainDuringAWarmUp_outlastsIt() {
    beginWarmUp();
    await(admin(0)::drain);
    resumeHints();
    cluster.time.advanceMillis(5_000);
    assertEquals(DrainAdmin.DRAINED, cluster.machine(0).node.ring().state().unreadyReason());
  }

  @Test
  void nodeWithLittleData_coordinatesAtOnce() {
    startEmpty();
    killAndRestart();
    assertFalse(admin(1).isDrained(FIRST));
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "3, 1, 1", "3, 1, 3"})
  void nodeThatAQuorumNeeds_coordinatesAtOnce(int n, int r, int w) {
    start(new Keyspaces(List.of(keyspace("", 3, 2, 2), keyspace("other:", n, r, w))));
    fill();
    killAndRestart();
    assertFalse(admin(1).isDrained(FIRST));
  }
}
