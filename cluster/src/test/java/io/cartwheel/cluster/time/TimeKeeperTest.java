package io.cartwheel.cluster.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.message.Control.ClockReading;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TimeKeeperTest {
  private static final long NOW_MILLIS = 100_000;

  private final TimeKeeper keeper = new TimeKeeper(30_000, 0);

  @Test
  void heartbeatsFromAPause_moveNoTime_butFreshOnesDo() {
    hearPeers(0, 0);

    // The peers' clocks were 28 s ahead for a while, and their heartbeats waited for the wake-up.
    for (long ageMillis = 27_800; ageMillis > 23_000; ageMillis -= 200) {
      hearPeers(28_000 - ageMillis, ageMillis);
    }
    assertEquals(0, keeper.offsetMillis());

    hearPeers(501, 0);
    assertEquals(500, keeper.offsetMillis());
  }

  /** Both peers show a time that is so far ahead of this node's clock. */
  private void hearPeers(long aheadMillis, long roundTripMillis) {
    ClockBounds wall =
        ClockBounds.of(
            NOW_MILLIS + aheadMillis,
            TimeUnit.MILLISECONDS.toNanos(roundTripMillis),
            TimeUnit.MILLISECONDS.toNanos(NOW_MILLIS));
    PeerClock peer = new PeerClock(wall, new ClockReading(0, 0, 0, 0, null));
    keeper.onVotes(new ClockVotes(0, List.of(peer, peer), 3, 5_000), 0, NOW_MILLIS);
  }
}
