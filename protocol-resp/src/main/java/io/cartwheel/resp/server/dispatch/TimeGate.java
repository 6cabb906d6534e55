package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.CommandSpec.Order;

/**
 * Keeps a starting node from telling clients its own wall clock, which may be wrong. The
 * coordinator holds requests on keys itself, but never sees TIME, or a script or transaction
 * without keys.
 */
final class TimeGate {
  private TimeGate() {}

  static boolean holds(PendingCall call) {
    return call.services().coordinator().isAskingForTime()
        && (call.name().equals("time")
            || call.name().equals("exec")
            || (call.spec().order() == Order.SCRIPT && call.keys().isEmpty()));
  }
}
