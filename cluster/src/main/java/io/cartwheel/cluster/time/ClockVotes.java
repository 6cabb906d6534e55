package io.cartwheel.cluster.time;

import static io.cartwheel.cluster.version.ExpiryClock.STEP_MILLIS;

import io.cartwheel.cluster.version.TimeSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The fresh readings of the members' clocks. All times are offsets from this machine's steady
 * clock, in milliseconds. Pure.
 *
 * @param ownMillis this machine's wall clock
 * @param members how many nodes may vote, this one included; {@link Integer#MAX_VALUE} if unknown
 * @param toleranceMillis clocks that differ by no more than this agree
 */
record ClockVotes(long ownMillis, Collection<PeerClock> peers, int members, long toleranceMillis) {
  /** If two clocks differ, a third must tell which is wrong. */
  static final int LEAST_CLOCKS = 3;

  /** A wall clock this close to cluster time is more precise than what heartbeats can measure. */
  private static final long PRECISE_MILLIS = 50;

  /**
   * A less precise reading moves no time. A node that wakes finds old heartbeats in its sockets,
   * and the clock that they show may have been set back since.
   */
  private static final long MAX_ERROR_MILLIS = STEP_MILLIS;

  int count() {
    return peers.size() + 1;
  }

  /**
   * Where the wall clocks put the time of a node that runs at {@code currentMillis}: their median.
   * Null if they decide nothing.
   */
  @Nullable Long target(long currentMillis) {
    if (count() < LEAST_CLOCKS && 2 * count() <= members) {
      return null;
    }
    long guess = guessNear(currentMillis);
    long[] walls =
        walls(wall -> wall.errorMillis() > MAX_ERROR_MILLIS ? guess : wall.estimateNear(guess));
    long earlier = walls[(walls.length - 1) / 2];
    long later = walls[walls.length / 2];
    if (count() >= LEAST_CLOCKS && later - earlier <= STEP_MILLIS) {
      // What expires too early is lost, and what expires too late is not.
      return earlier;
    }
    // The running time breaks the tie, so half of the clocks cannot move it.
    long nearer = Math.abs(later - guess) < Math.abs(earlier - guess) ? later : earlier;
    boolean isOutvoted = count() >= LEAST_CLOCKS && (guess < earlier || guess > later);
    return isOutvoted || agree(earlier, later) || agree(nearer, guess) ? nearer : null;
  }

  /** The own wall clock if it is close to the running time, and else that time. */
  long guessNear(long currentMillis) {
    return Math.abs(ownMillis - currentMillis) <= PRECISE_MILLIS ? ownMillis : currentMillis;
  }

  /** The wall clocks in ascending order, for a node that has no time to compare them with. */
  long[] walls() {
    return walls(wall -> wall.orEarliest(ownMillis));
  }

  private long[] walls(ToLongFunction<ClockBounds> estimate) {
    long[] walls = new long[count()];
    int next = 0;
    for (PeerClock peer : peers) {
      walls[next++] = estimate.applyAsLong(peer.wall());
    }
    walls[next] = ownMillis;
    Arrays.sort(walls);
    return walls;
  }

  /** The cluster times of the peers that have this source, in ascending order. */
  List<Long> peerTimes(TimeSource source) {
    return peerTimes(source, ownMillis);
  }

  /** The same, with {@code likelyMillis} for each peer whose heartbeats do not rule that out. */
  List<Long> peerTimes(TimeSource source, long likelyMillis) {
    List<Long> times = new ArrayList<>();
    for (PeerClock peer : peers) {
      ClockBounds time = peer.timeFrom(source);
      if (time != null) {
        times.add(time.orEarliest(likelyMillis));
      }
    }
    times.sort(null);
    return times;
  }

  /** Whether a peer's wall clock or agreed time shows this time, however late its heartbeat was. */
  boolean confirms(long millis) {
    for (PeerClock peer : peers) {
      ClockBounds time = peer.timeFrom(TimeSource.AGREED);
      if (agree(peer.wall().leastMillis(), millis)
          || (time != null && agree(time.leastMillis(), millis))) {
        return true;
      }
    }
    return false;
  }

  boolean agree(long oneMillis, long otherMillis) {
    return Math.abs(oneMillis - otherMillis) <= Math.max(toleranceMillis, STEP_MILLIS);
  }
}
