package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the members that keep answering much later than the others. It times heartbeats, which go
 * on while requests avoid a peer, and so also show its recovery.
 *
 * <p>A sample is the <em>delay</em> of a round trip beyond the peer's own best, so distance does
 * not count. It is compared with the other members' delays, so uniform load and this node's own
 * pauses do not count either. A peer must do much better to return than it did to become slow, so
 * the verdict does not flap.
 *
 * <p>Time is an argument, in nanoseconds of the monotonic clock. On the control loop, unless a
 * method says otherwise.
 */
@NullMarked
public final class SlowPeers {
  private static final int WINDOW = 16;

  /** A single pause delays one or two samples, however long it is. */
  private static final int LATE_TO_BECOME_SLOW = 6;

  private static final int LATE_TO_STAY_SLOW = 3;

  /** A sample is late beyond this multiple of the others' delay, plus the margin. */
  private static final int LATE_FACTOR = 4;

  private static final long MARGIN_NANOS = 10_000_000;

  /** The best round trip is forgotten after one or two such periods, because routes change. */
  private static final int SAMPLES_PER_PERIOD = 3_000;

  private static final class Peer {
    private final long[] delayNanos = new long[WINDOW];
    private long samples;
    private long echo;
    private long bestNanos = Long.MAX_VALUE;
    private long earlierBestNanos = Long.MAX_VALUE;

    void add(long roundTripNanos) {
      if (++samples % SAMPLES_PER_PERIOD == 0) {
        earlierBestNanos = bestNanos;
        bestNanos = Long.MAX_VALUE;
      }
      bestNanos = Math.min(bestNanos, roundTripNanos);
      delayNanos[(int) (samples % WINDOW)] = roundTripNanos - Math.min(bestNanos, earlierBestNanos);
    }

    int countAbove(long limitNanos) {
      int count = 0;
      for (long nanos : delayNanos) {
        count += nanos > limitNanos ? 1 : 0;
      }
      return count;
    }

    long upperQuartileNanos() {
      long[] sorted = delayNanos.clone();
      Arrays.sort(sorted);
      return sorted[WINDOW * 3 / 4];
    }
  }

  private final Map<NodeName, Peer> peers = new TreeMap<>();
  private final long intervalNanos;
  private volatile NodeNames slow = NodeNames.NONE;

  public SlowPeers(long intervalNanos) {
    this.intervalNanos = intervalNanos;
  }

  public void onHeartbeat(NodeName name, ClockReading reading, long nowNanos) {
    Peer peer = peers.computeIfAbsent(name, any -> new Peer());
    if (reading.answersNanos() != 0 && reading.answersNanos() != peer.echo) {
      peer.echo = reading.answersNanos();
      peer.add(Math.max(0, nowNanos - reading.answersNanos() - reading.heldNanos()));
    }
  }

  public void onDisconnected(NodeName name) {
    peers.remove(name);
  }

  /** Renews the verdicts on the reachable members. */
  public void judge(NodeNames members) {
    List<NodeName> found = new ArrayList<>(0);
    peers.forEach((name, peer) -> {
      if (members.contains(name) && isLate(name, peer, members)) {
        found.add(name);
      }
    });
    slow = found.isEmpty() ? NodeNames.NONE : new NodeNames(found);
  }

  private boolean isLate(NodeName name, Peer peer, NodeNames members) {
    if (peer.countAbove(MARGIN_NANOS / 2) < LATE_TO_STAY_SLOW) {
      // Most peers pass the lowest possible limit, and need no comparison.
      return false;
    }
    long[] others =
        peers.entrySet().stream()
            .filter(other -> !other.getKey().equals(name) && members.contains(other.getKey()))
            .mapToLong(other -> other.getValue().upperQuartileNanos())
            .sorted()
            .toArray();
    if (others.length == 0) {
      return false;
    }
    long limitNanos = LATE_FACTOR * others[others.length / 2] + MARGIN_NANOS;
    return isSlow(name)
        ? peer.countAbove(limitNanos / 2) >= LATE_TO_STAY_SLOW
        : peer.countAbove(limitNanos) >= LATE_TO_BECOME_SLOW;
  }

  /** Safe for use by all threads. */
  public boolean isSlow(NodeName name) {
    return slow.contains(name);
  }

  /** Whether a peer that has been silent for so long has missed a heartbeat; from any thread. */
  public boolean isOverdue(long silentNanos) {
    return silentNanos > intervalNanos + intervalNanos / 4;
  }
}
