package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.message.Control.Heartbeat;
import io.cartwheel.cluster.ring.Intake;
import io.cartwheel.cluster.ring.NodeName;

/** Lets the tests of other packages fill {@link PeerReports} without a cluster. */
public final class FakeReports {
  private FakeReports() {}

  /** The peer reports that its storage engine has stalled. */
  public static void stall(PeerReports reports, NodeName peer) {
    byte[] none = {};
    reports.onHeartbeat(
        new Heartbeat(
            peer,
            0,
            none,
            none,
            false,
            false,
            0,
            null,
            null,
            none,
            null,
            false,
            false,
            none,
            Intake.NONE,
            null,
            true,
            null,
            null,
            0));
  }
}
