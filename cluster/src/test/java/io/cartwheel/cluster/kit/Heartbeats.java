package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.Intake;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.NodeName;
import org.jspecify.annotations.NullMarked;

/** Makes heartbeats for tests of the transport and the codec. */
@NullMarked
public final class Heartbeats {
  private Heartbeats() {}

  public static Control.Heartbeat withoutTable(
      NodeName from,
      long losses,
      byte[] hintsForYou,
      byte[] handingOn,
      boolean diskLow,
      boolean stopping,
      long ring,
      Control.ClockReading clock,
      Load load,
      byte[] applicationState) {
    return new Control.Heartbeat(
        from,
        losses,
        hintsForYou,
        handingOn,
        diskLow,
        stopping,
        ring,
        clock,
        load,
        applicationState,
        null,
        false,
        false,
        new byte[0],
        Intake.NONE,
        null,
        false,
        null,
        null,
        0);
  }
}
