package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link CrowdPhase} of the combined simulation with each kind of crowd, at a gateway. */
@NullMarked
@Tag("slow")
class CrowdSimulationTest {
  @TempDir Path directory;
  private Simulation site;
  private SimulatedNode gateway;

  @BeforeEach
  void start() {
    site = Simulation.startSteady(3, 2, Consistency.TRANSACTIONAL, directory);
    gateway = site.gateways.addMetered();
    site.gateways.startAll();
    ClientOracles.demandAnswers(site);
  }

  @AfterEach
  void stop() {
    site.allNodes().forEach(SimulatedNode::close);
  }

  @Test
  void crowdsWithState_holdUpNoCommand() {
    run(Crowd.Kind.SUBSCRIBERS, Crowd.Kind.WATCHERS, Crowd.Kind.TRACKERS, Crowd.Kind.NAMED);
  }

  @Test
  void blockedCrowd_holdsUpNoCommand() {
    run(Crowd.Kind.BLOCKED);
  }

  @Test
  void halfSentCommands_holdUpNoCommand() {
    run(Crowd.Kind.HALF_SENT_COMMANDS);
  }

  @Test
  void halfSentLongValues_holdUpNoCommand() {
    run(Crowd.Kind.HALF_SENT_LONG_VALUES);
  }

  @Test
  void openTransactions_holdUpNoCommand() {
    run(Crowd.Kind.OPEN_TRANSACTIONS);
  }

  @Test
  void unreadReplies_holdUpNoCommand() {
    run(Crowd.Kind.DEAF);
  }

  private void run(Crowd.Kind... kinds) {
    for (Crowd.Kind kind : kinds) {
      CrowdPhase.run(site, gateway, kind, false);
      CrowdPhase.run(site, gateway, kind, true);
    }
  }
}
