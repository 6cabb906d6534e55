package io.cartwheel.resp.server.flow;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ReadGateTest {
  private final ReadGate gate =
      new ReadGate(
          SessionThreshold.STANDARD
              .with(SessionThreshold.PENDING_COMMANDS, 8)
              .with(SessionThreshold.PENDING_BYTES, 1000)
              .with(SessionThreshold.UNTAKEN_BYTES, 100)
              .with(SessionThreshold.AHEAD_BYTES, 4000));

  @Test
  void commandsAreParsed_upToEachLimit() {
    assertTrue(gate.admitsCommand(7, 1000, 100));
    assertFalse(gate.admitsCommand(8, 0, 0));
    assertFalse(gate.admitsCommand(0, 1001, 0));
    assertFalse(gate.admitsCommand(0, 0, 101));
  }

  @Test
  void smallValuesAreRead_asManyAsTheClientMayLeaveLie() {
    assertTrue(gate.admitsValue(50, 4, 10));
    assertFalse(gate.admitsValue(50, 5, 10));
  }

  @Test
  void aFewLargeValuesAreReadAhead_asManyAsFit() {
    assertTrue(gate.admitsValue(0, 3, 1000));
    assertFalse(gate.admitsValue(0, 4, 1000));
    assertTrue(gate.admitsValue(2000, 1, 1000));
    assertFalse(gate.admitsValue(2000, 2, 1000));
    assertTrue(gate.admitsValue(0, 1, 2000));
    assertFalse(gate.admitsValue(0, 2, 2000));
  }

  @Test
  void oneValueAtATimeIsRead_howeverLarge_onceThoseBeforeHaveNearlyLeft() {
    assertTrue(gate.admitsValue(100, 0, 1_000_000));
    assertFalse(gate.admitsValue(101, 0, 1_000_000));
    assertFalse(gate.admitsValue(0, 1, 1_000_000));
  }
}
