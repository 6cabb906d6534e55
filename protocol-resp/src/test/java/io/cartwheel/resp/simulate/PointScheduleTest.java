package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.PointMessages;
import io.cartwheel.cluster.node.admin.RecoveryPoint;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.state.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** When the members take recovery points, skip them, and drop them. */
@Tag("long")
@Tag("simulation")
class PointScheduleTest extends GatewayFixture {
  private static final int MAX_PAUSE_MILLIS = 100;
  private static final String TAKEN = "taken";

  private long freeBytes = 100L << 30;

  private void startWithPoints() {
    prepare(3);
    for (SimulatedNode member : simulation.nodes) {
      member.makeQuiet();
      member.space = () -> new DiskSpace.Reading(freeBytes, 1L << 30);
    }
    simulation.startSteadyAt(Consistency.TRANSACTIONAL);
    simulation.nodes.forEach(PointScheduleTest::enable);
    pass(10);
  }

  private static void enable(SimulatedNode member) {
    member.process().node().keepRecoveryPoints(MAX_PAUSE_MILLIS);
  }

  private List<String> beginPoint() {
    List<String> outcome = new ArrayList<>();
    member(0).admin().points().take(Callback.of(_ -> outcome.add(TAKEN), outcome::add));
    return outcome;
  }

  private String takePoint() {
    List<String> outcome = beginPoint();
    simulation.await("the end of the attempt", () -> !outcome.isEmpty());
    pass(10);
    return outcome.getFirst();
  }

  private List<Integer> kept() {
    return simulation.nodes.stream().map(member -> member.admin().points().list().size()).toList();
  }

  /** Counts the messages that begin a hold. */
  private List<Message> watchHolds() {
    List<Message> holds = new ArrayList<>();
    simulation.network.setWeather((_, _, message, _) -> {
      if (message instanceof PointMessages.Step step && step.phase() == PointMessages.Phase.HOLD) {
        holds.add(message);
      }
      return new VirtualNetwork.Passage(List.of(CostMeter.DELAY_NANOS), false);
    });
    return holds;
  }

  @Test
  void members_takeOneEveryFiveMinutes_andAnotherSoonAfterARestart() {
    startWithPoints();
    pass(40_000);
    assertEquals(List.of(1, 1, 1), kept());
    pass(280_000);
    assertEquals(List.of(1, 1, 1), kept());
    pass(20_000);
    assertEquals(List.of(2, 2, 2), kept());

    member(2).kill();
    member(2).start();
    enable(member(2));
    pass(40_000);

    assertEquals(List.of(3, 3, 1), kept());
  }

  @ParameterizedTest
  @CsvSource({
    "backup, a backup is under way",
    "gateway, gateway gn0 is silent",
    "pause, member n2 is slow",
    "distance, did not answer in time",
    "off, recovery-points.enabled is no",
    "down, too many members are down"
  })
  void obstacle_skipsThePoint_withoutHoldingAWrite(String obstacle, String reason) {
    startWithPoints();
    assertEquals(TAKEN, takePoint());
    List<Message> holds = watchHolds();
    switch (obstacle) {
      case "backup" ->
          at(member(1)).expect("SNAPSHOT HOLD id 2000", "$").expect("SNAPSHOT RELEASE id", "$");
      case "gateway" -> startGateway().pause();
      case "pause" -> member(2).pause();
      case "distance" ->
          simulation.network.setWeather((_, _, message, _) -> {
            assertFalse(
                message instanceof PointMessages.Step step
                    && step.phase() == PointMessages.Phase.HOLD);
            return new VirtualNetwork.Passage(List.of(20_000_000L), false);
          });
      case "off" -> {
        member(2).kill();
        member(2).start();
        simulation.awaitConvergence();
        pass(5_000);
      }
      default -> List.of(member(1), member(2)).forEach(SimulatedNode::kill);
    }
    pass(obstacle.equals("pause") ? 700 : 1_500);

    String outcome = takePoint();

    assertTrue(outcome.contains(reason), outcome);
    assertEquals(List.of(), holds);
  }

  @ParameterizedTest
  @EnumSource(names = {"HOLD", "RELEASE"})
  void leaderThatDies_holdsWritesNoLongerThanTheLimit_andTheOthersGoOn(PointMessages.Phase phase) {
    startWithPoints();
    List<Message> sent = new ArrayList<>();
    simulation.network.setWeather((_, _, message, _) -> {
      boolean isLost = message instanceof PointMessages.Question && sent.size() == 2;
      if (message instanceof PointMessages.Step step && step.phase() == phase) {
        sent.add(message);
      }
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(CostMeter.DELAY_NANOS), false);
    });
    beginPoint();
    simulation.time.runUntil(() -> sent.size() == 2, 1_000);
    pass(3);

    assertTrue(millisOf(() -> at(member(1)).expect("MSET a 1 b 2", "+OK")) < MAX_PAUSE_MILLIS + 20);

    member(0).kill();
    watchHolds();
    pass(80_000);
    assertEquals(1, member(1).admin().points().list().size());
  }

  @Test
  void repeatedHold_doesNotRenewOneThatHasEnded() {
    startWithPoints();
    // The copy of HOLD comes after the hold's end, and just before the delayed PIN.
    simulation.network.setWeather((_, _, message, _) ->
        new VirtualNetwork.Passage(
            switch (message instanceof PointMessages.Step step
                ? step.phase()
                : PointMessages.Phase.RESERVE) {
              case HOLD -> List.of(1_000_000L, 110_000_000L);
              case SETTLE -> List.of(60_000_000L);
              case PIN -> List.of(60_000_000L);
              default -> List.of(1_000_000L);
            },
            false));

    assertNotEquals(TAKEN, takePoint());
    assertEquals(List.of(0, 0, 0), kept());
  }

  @Test
  void fillingDisk_dropsTheOldestFirst_andAllBeforeItIsLow() {
    startWithPoints();
    for (int i = 0; i < 4; i++) {
      assertEquals(TAKEN, takePoint());
    }
    List<RecoveryPoint> all = member(0).admin().points().list();

    freeBytes = 1_900L << 20;
    simulation.time.runUntil(() -> member(0).admin().points().list().size() < 4, 5_000);
    assertEquals(all.subList(2, 4), member(0).admin().points().list());
    assertTrue(takePoint().contains("too little room"));

    freeBytes = 1_400L << 20;
    pass(2_100);
    assertEquals(List.of(0, 0, 0), kept());
    assertTrue(member(0).count("storage.compactions") > 0);
    at(member(0)).expect("SET a 1", "+OK");
  }

  @Test
  void quarterOfAnHourWithoutAPoint_isACondition_withTheReason() {
    prepare(1);
    member(0).makeQuiet();
    member(0).space = () -> new DiskSpace.Reading(1_400L << 20, 1L << 30);
    member(0).start();
    enable(member(0));
    pass(14 * 60_000);
    assertFalse(ringOf(member(0)).state().has(Condition.RECOVERY_POINT_OVERDUE));

    pass(61_000);

    assertTrue(
        ringOf(member(0))
            .state()
            .reason(Condition.RECOVERY_POINT_OVERDUE)
            .contains("too little room"));
  }

  /** The combined simulation has this workload too, but many of its runs leave no point to read. */
  @Test
  void pointsAmidStalls_haveEveryEarlierWrite_andNoHalfOfOne() {
    simulation =
        Simulation.prepare(new Setup(1, 4, 2, Set.of(Fault.BRIEF_STALLS), true), directory);
    simulation.startFallible(Consistency.TRANSACTIONAL);

    WorkloadRun.runPhases(simulation, List.of(new PointWorkload(simulation)), 4_000);

    assertTrue(simulation.report().counts().get(PointWorkload.READ) > 0);
  }

  @Test
  void clusterWithNodesOfTheLastRelease_getsNoMessageAboutPoints() {
    prepare(3);
    member(2).build = new Build(new VersionRange(1, DataFormat.OLDEST_SERVED), _ -> true);
    simulation.startAt(Consistency.EVENTUAL);
    simulation.network.setWeather((_, _, message, nanos) -> {
      assertFalse(message instanceof PointMessages.Question);
      return new VirtualNetwork.Passage(List.of(nanos), false);
    });
    enable(member(0));
    pass(40_000);

    assertTrue(takePoint().contains("is not finalized"));
  }
}
