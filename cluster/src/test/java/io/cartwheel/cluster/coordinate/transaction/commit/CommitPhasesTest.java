package io.cartwheel.cluster.coordinate.transaction.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.coordinate.transaction.commit.WitnessedRecord.Phase;
import io.cartwheel.cluster.kit.Phases;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CommitPhasesTest {
  @Test
  void witness_deliversNothingBeforeItHasStoredTheRecord() {
    assertEquals(
        Set.of(Phase.RECEIVING, Phase.STORING, Phase.DELETED),
        Phases.reachable(Phase.RECEIVING, Phase::to, Set.of(Phase.COMMITTED)));
  }

  @Test
  void completeRecord_neverReturnsToThePhaseInWhichItCanBeFenced() {
    assertEquals(
        EnumSet.complementOf(EnumSet.of(Phase.RECEIVING)),
        Phases.reachable(Phase.STORING, Phase::to, Set.of()));
  }

  @Test
  void deliveryWithoutItsQuorums_canOnlyFail() {
    assertEquals(
        Set.of(RecordDelivery.Phase.AWAITING_QUORUMS, RecordDelivery.Phase.FAILED),
        Phases.reachable(
            RecordDelivery.Phase.AWAITING_QUORUMS,
            RecordDelivery.Phase::to,
            Set.of(RecordDelivery.Phase.COMPLETING)));
  }
}
