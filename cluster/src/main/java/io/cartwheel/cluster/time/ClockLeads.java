package io.cartwheel.cluster.time;

import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.TimeSource;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles hybrid clocks that are too far apart for their nodes to exchange rows. A node that is
 * behind most others catches up. A node that is ahead must restart, because its pending deadlines
 * forbid turning its hybrid clock back. On the control loop.
 */
final class ClockLeads {
  private final HybridClock hybrid;
  private @Nullable Long refusedSinceMillis;
  private boolean hasGuessedAhead;

  ClockLeads(HybridClock hybrid) {
    this.hybrid = hybrid;
  }

  /**
   * Called after cluster time has followed the votes.
   *
   * @param before the source of the time until then
   */
  void onVotes(Collection<PeerClock> peers, TimeSource before, long nowMillis) {
    boolean leads = hybrid.nowMillis() - hybrid.expiry().nowMillis() > HybridClock.MAX_AHEAD_MILLIS;
    hasGuessedAhead |= leads && (before == TimeSource.OWN_CLOCK || before == TimeSource.DISPUTED);
    int ahead = 0;
    int refusing = 0;
    long leastAhead = Long.MAX_VALUE;
    for (PeerClock peer : peers) {
      refusing += peer.refusesUs() ? 1 : 0;
      if (peer.timeFrom(TimeSource.AGREED) != null && !hybrid.isCredible(peer.hybridTime())) {
        ahead++;
        leastAhead = Math.min(leastAhead, peer.hybridTime());
      }
    }
    int nodes = peers.size() + 1;
    if (2 * ahead > nodes || (ahead > 0 && before != TimeSource.AGREED)) {
      hybrid.catchUp(leastAhead);
    }
    if (!leads || 2 * refusing < nodes) {
      refusedSinceMillis = null;
    } else if (refusedSinceMillis == null) {
      refusedSinceMillis = nowMillis;
    }
  }

  /** Whether a write would get a timestamp from the future. */
  boolean isAhead() {
    return hasGuessedAhead || refusedSinceMillis != null;
  }

  /** The refusing peers get some time to catch up instead. */
  boolean needsRestart(long nowMillis) {
    return hasGuessedAhead
        || (refusedSinceMillis != null
            && nowMillis - refusedSinceMillis >= ClockSettings.PATIENCE_MILLIS);
  }
}
