package io.cartwheel.resp.command;

import static io.cartwheel.cluster.format.DataFormat.OLDEST_SERVED;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.protocol.Reply;
import org.junit.jupiter.api.Test;

class FeatureGateTest {
  private static final int NEXT = OLDEST_SERVED + 1;

  private final Console console = new Console();

  @Test
  void command_isRefusedWithTheNextStep_untilItsVersionIsActive() {
    Call call = console.call("PING");
    console.coordinator.clusterVersion = OLDEST_SERVED;

    ReplyException refusal =
        assertThrows(ReplyException.class, () -> FeatureGate.require("NEW", NEXT, call));

    assertEquals(
        Reply.err(
            "NEW needs cluster version %d; upgrade all nodes, then run RING UPGRADE FINALIZE"
                .formatted(NEXT)),
        refusal.reply());
    console.coordinator.clusterVersion = NEXT;
    assertDoesNotThrow(() -> FeatureGate.require("NEW", NEXT, call));
  }
}
