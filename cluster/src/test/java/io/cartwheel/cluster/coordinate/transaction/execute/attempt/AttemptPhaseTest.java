package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.coordinate.transaction.execute.attempt.AttemptState.Phase;
import io.cartwheel.cluster.kit.Phases;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AttemptPhaseTest {
  @Test
  void attemptThatHasSentAllRows_neverUnlocks_andIsNeverWounded() {
    Set<Phase> later = Phases.reachable(Phase.COMMITTING, Phase::to, Set.of());

    assertEquals(Set.of(Phase.COMMITTING, Phase.DELIVERING, Phase.IN_DOUBT, Phase.ENDED), later);
    assertTrue(later.stream().noneMatch(Phase::mayBeWounded));
  }

  @Test
  void rows_areDeliveredOnlyAfterValidationAndCommit() {
    assertTrue(Phases.reachable(Phase.LOADING, Phase::to, Set.of()).contains(Phase.DELIVERING));
    for (Phase needed : Set.of(Phase.VALIDATING, Phase.COMMITTING)) {
      assertFalse(
          Phases.reachable(Phase.LOADING, Phase::to, Set.of(needed)).contains(Phase.DELIVERING));
    }
  }

  @Test
  void unlockedAttempt_onlyEnds() {
    assertEquals(
        Set.of(Phase.UNLOCKED, Phase.ENDED), Phases.reachable(Phase.UNLOCKED, Phase::to, Set.of()));
  }

  @Test
  void forbiddenStep_namesBothPhases() {
    String message =
        assertThrows(IllegalStateException.class, () -> Phase.IN_DOUBT.to(Phase.UNLOCKED))
            .getMessage();

    assertTrue(message.endsWith("AttemptState$Phase cannot go from IN_DOUBT to UNLOCKED"), message);
  }
}
