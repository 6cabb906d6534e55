package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.Phases;
import io.cartwheel.resp.server.SessionClosing.Phase;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SessionPhaseTest {
  @ParameterizedTest
  @EnumSource
  void everyEvent_isAllowedInEveryPhase(Phase phase) {
    assertEquals(phase.afterInputEnd(), phase.to(phase.afterInputEnd()));
    assertEquals(phase.afterLastCommand(), phase.to(phase.afterLastCommand()));
    assertEquals(Phase.GONE, phase.to(Phase.GONE));
  }

  @ParameterizedTest
  @EnumSource
  void orderOfTheEvents_doesNotMatter(Phase phase) {
    assertEquals(
        phase.afterInputEnd().afterLastCommand(), phase.afterLastCommand().afterInputEnd());
  }

  @Test
  void sessionThatHasQuit_neverParsesAgain() {
    assertEquals(
        Set.of(Phase.QUITTING, Phase.FLUSHING, Phase.GONE),
        Phases.reachable(Phase.QUITTING, Phase::to, Set.of()));
  }
}
