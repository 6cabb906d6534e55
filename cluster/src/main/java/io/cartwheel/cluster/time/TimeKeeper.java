package io.cartwheel.cluster.time;

import static io.cartwheel.cluster.version.ExpiryClock.STEP_MILLIS;

import io.cartwheel.cluster.version.TimeSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides the offset of cluster time from the steady clock, in milliseconds. A starting node asks
 * its peers first. A running node follows small changes of the votes at once, and a step only after
 * it has lasted. Without enough votes it keeps its offset. Pure: time is an argument.
 */
final class TimeKeeper {
  /** A step that the votes have demanded without a break. */
  private record Step(long targetMillis, long sinceMillis) {}

  private final long stepDelayMillis;
  private final long storedMillis;
  private TimeSource source = TimeSource.NONE;
  private long offsetMillis;
  private @Nullable Step pending;
  private @Nullable Long disputedSinceMillis;

  /**
   * @param storedMillis a cluster time that the data directory has seen, since 1970; 0 for none
   */
  TimeKeeper(long stepDelayMillis, long storedMillis) {
    this.stepDelayMillis = stepDelayMillis;
    this.storedMillis = storedMillis;
  }

  TimeSource source() {
    return source;
  }

  /** Has no meaning while there is no source. */
  long offsetMillis() {
    return offsetMillis;
  }

  boolean isDelayingStep() {
    return pending != null;
  }

  /** A client cannot wait for peers any longer; takes effect with the next votes. */
  void useOwnClock() {
    if (source == TimeSource.NONE) {
      source = TimeSource.OWN_CLOCK;
    }
  }

  /**
   * @param hybridMillis the offset of this node's hybrid clock
   * @param nowMillis the steady clock
   */
  void onVotes(ClockVotes votes, long hybridMillis, long nowMillis) {
    if (source != TimeSource.AGREED) {
      seekAgreement(votes, nowMillis);
    }
    if (source == TimeSource.OWN_CLOCK) {
      offsetMillis = votes.ownMillis();
    } else if (source.isShared()) {
      follow(votes, hybridMillis, nowMillis);
    }
  }

  /** A node without a vote takes the median of the members' cluster times, of the best source. */
  void followMembers(ClockVotes votes) {
    long likelyMillis =
        source == TimeSource.NONE ? votes.ownMillis() : votes.guessNear(offsetMillis);
    for (TimeSource from : List.of(TimeSource.AGREED, TimeSource.DISPUTED, TimeSource.OWN_CLOCK)) {
      List<Long> times = votes.peerTimes(from, likelyMillis);
      if (!times.isEmpty() && from.compareTo(source) >= 0) {
        take(times.get((times.size() - 1) / 2), from);
        return;
      }
    }
  }

  private void seekAgreement(ClockVotes votes, long nowMillis) {
    List<Long> agreed = votes.peerTimes(TimeSource.AGREED);
    long[] walls = votes.walls();
    if (!agreed.isEmpty()) {
      // Before the wall clocks, because the peers may be waiting out a step of them all.
      take(agreed.get((agreed.size() - 1) / 2), TimeSource.AGREED);
    } else if (votes.members() == 1 || walls.length >= ClockVotes.LEAST_CLOCKS) {
      take(walls[(walls.length - 1) / 2], TimeSource.AGREED);
    } else if (walls.length == 2) {
      chooseOfTwo(votes, walls[0], walls[1], nowMillis);
    } else {
      disputedSinceMillis = null;
    }
  }

  private void chooseOfTwo(ClockVotes votes, long earlier, long later, long nowMillis) {
    long sinceMillis = disputedSinceMillis != null ? disputedSinceMillis : nowMillis;
    disputedSinceMillis = sinceMillis;
    List<Long> chosen = votes.peerTimes(TimeSource.DISPUTED);
    boolean awaitsThirdClock =
        later - earlier > STEP_MILLIS
            && votes.members() > 2
            && chosen.isEmpty()
            && nowMillis - sinceMillis < ClockSettings.PATIENCE_MILLIS;
    if (awaitsThirdClock) {
      return;
    }
    if (votes.agree(earlier, later)) {
      take(earlier, TimeSource.AGREED);
    } else if (source != TimeSource.DISPUTED) {
      long preferred = chosen.isEmpty() ? earlier : chosen.get(0);
      boolean isTooEarly = preferred + nowMillis + votes.toleranceMillis() < storedMillis;
      take(isTooEarly ? later : preferred, TimeSource.DISPUTED);
    } else if (!chosen.isEmpty() && chosen.get(0) > offsetMillis + STEP_MILLIS) {
      // The peer's data directory has ruled the earlier clock out.
      take(chosen.get(0), TimeSource.DISPUTED);
    }
  }

  private void take(long millis, TimeSource from) {
    offsetMillis = millis;
    source = from;
    pending = null;
  }

  private void follow(ClockVotes votes, long hybridMillis, long nowMillis) {
    Long target = votes.target(offsetMillis);
    if (target == null) {
      pending = null;
      return;
    }
    long sinceMillis =
        pending != null && isNear(pending.targetMillis, target) ? pending.sinceMillis : nowMillis;
    if (isNear(offsetMillis, target)
        || nowMillis - sinceMillis >= stepDelayMillis
        || hasPeerStepped(votes, target, hybridMillis)) {
      take(target, source);
    } else {
      pending = new Step(target, sinceMillis);
    }
  }

  /**
   * Lets the members step together, and a resumed virtual machine catch up at once. Where
   * heartbeats carry no cluster time, a peer's step forward shows in the hybrid clock.
   */
  private boolean hasPeerStepped(ClockVotes votes, long target, long hybridMillis) {
    // After a long round trip, a peer's bounds can include both the running time and the target.
    List<Long> times = votes.peerTimes(TimeSource.AGREED, offsetMillis);
    if (times.isEmpty()) {
      return target > offsetMillis && hasReached(hybridMillis, target);
    }
    return times.stream().anyMatch(time -> hasReached(time, target));
  }

  private boolean hasReached(long millis, long target) {
    return isNear(millis, target) && Math.abs(millis - target) < Math.abs(millis - offsetMillis);
  }

  private static boolean isNear(long oneMillis, long otherMillis) {
    return Math.abs(oneMillis - otherMillis) <= STEP_MILLIS;
  }
}
