package io.cartwheel.cluster.time;

import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.message.Control.TimeReport;
import io.cartwheel.cluster.version.TimeSource;
import org.jspecify.annotations.Nullable;

/**
 * What a peer's heartbeats have told of its clocks.
 *
 * @param last the latest reading
 */
record PeerClock(ClockBounds wall, ClockReading last) {
  /** The peer's cluster time; null unless it has this source. */
  @Nullable ClockBounds timeFrom(TimeSource source) {
    TimeReport report = last.time();
    return report == null || report.source() != source
        ? null
        : wall.plus(report.clusterMillis() - last.wallMillis());
  }

  /** The peer's hybrid time when the heartbeat left; 0 if its format has none. */
  long hybridTime() {
    return last.time() == null ? 0 : last.time().hybridTime();
  }

  /** Whether the peer drops this node's messages, because they are too far ahead. */
  boolean refusesUs() {
    return last.time() != null && last.time().refusesYou();
  }
}
