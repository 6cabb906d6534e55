package io.cartwheel.cluster.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.kit.MillisClock;
import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.message.Control.TimeReport;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.TimeSource;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberClocksTest {
  private static final NodeName SELF = new NodeName("self");
  private static final NodeName PEER = new NodeName("peer");
  private static final long WALL_MILLIS = 1_800_000_000_000L;
  private static final long MILLI = 1_000_000;

  private long sinceMillis = 1;
  private long stepMillis;
  private long leapMillis;

  private final Clock clock =
      new MillisClock() {
        @Override
        public long wallMillis() {
          return WALL_MILLIS + sinceMillis + stepMillis;
        }

        @Override
        public long monotonicNanos() {
          return (sinceMillis + leapMillis) * MILLI;
        }
      };

  private final HybridClock hybrid = HybridClock.unset(clock);
  private final ExpiryClock expiry = hybrid.expiry();
  private final MemberClocks clocks =
      new MemberClocks(
          SELF,
          clock,
          hybrid,
          new ClockSettings(5_000, 30_000, 1_000, 0),
          ahead -> {
            throw ahead;
          });

  /** Its clock says that it held our heartbeat for longer than the whole round trip took here. */
  @Test
  void peerWhoseMonotonicClockRunsFaster_isHeardWhenItsTimeOfDayIsSet() {
    clocks.onRing(Set.of(SELF, PEER));
    clocks.onReading(PEER, new ClockReading(clock.wallMillis(), 7, 0, 0, null));
    long sentNanos = clocks.readingFor(PEER).sentNanos();
    sinceMillis += 200;
    clocks.onReading(
        PEER, new ClockReading(clock.wallMillis() + 20_000, 8, sentNanos, 204 * MILLI, null));
    assertEquals(20_000, clocks.aheadMillis(PEER), 5);
  }

  /** A leap of the monotonic clock makes the round trip seem longer than the step. */
  @Test
  void stepOfAllWallClocks_isDelayed_alsoIfAPeersTimeIsKnownOnlyRoughly() {
    NodeName other = new NodeName("other");
    clocks.onRing(Set.of(SELF, PEER, other));
    clocks.onReading(PEER, agreedReading(0));
    clocks.onReading(other, agreedReading(0));
    long beforeLeapNanos = clocks.readingFor(PEER).sentNanos();
    leapMillis = 86_400_000;
    clocks.onTick();

    stepMillis = 3_600_000;
    clocks.onReading(other, agreedReading(clock.monotonicNanos()));
    clocks.onReading(PEER, agreedReading(beforeLeapNanos));

    assertEquals(0, (double) (expiry.nowMillis() - WALL_MILLIS - sinceMillis), 10);
  }

  /** Of a peer that runs on the true time, whatever the wall clocks say. */
  private ClockReading agreedReading(long answersNanos) {
    TimeReport time = new TimeReport(TimeSource.AGREED, WALL_MILLIS + sinceMillis, 0, false);
    return new ClockReading(clock.wallMillis(), 7, answersNanos, 0, time);
  }

  @Test
  void firstHeartbeatsOfEqualClocks_leaveTheTimeOfExpiryAsItIs() {
    NodeName other = new NodeName("other");
    clocks.onRing(Set.of(SELF, PEER, other));

    clocks.onReading(PEER, new ClockReading(clock.wallMillis(), 7, 0, 0, null));
    clocks.onReading(other, new ClockReading(clock.wallMillis(), 7, 0, 0, null));

    assertEquals(clock.wallMillis(), expiry.nowMillis());
  }
}
