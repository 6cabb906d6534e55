package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.node.admin.RecoveryPoint;
import io.cartwheel.storage.Pin;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * A member's pins, and which of them stay. Thinning keeps the last point of each period of the
 * clock, because all members have that one, also those that have started within the period. On one
 * loop, except where noted.
 */
final class KeptPoints {
  static final long INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(5);
  static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);
  static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

  /**
   * So many of the latest stay for an hour however close they are, such as those before deploys.
   */
  static final int UNTHINNED = 36;

  /**
   * @param takenMillis by the monotonic clock, so that a step of the time ends no point
   */
  private record Kept(RecoveryPoint point, Pin pin, long takenMillis) {}

  private final Clock clock;

  /** The oldest first; immutable. */
  private volatile List<Kept> all = List.of();

  KeptPoints(Clock clock) {
    this.clock = clock;
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
  }

  /** The kept points; callable from any thread. */
  List<RecoveryPoint> list() {
    return all.stream().map(Kept::point).toList();
  }

  /** The age of the latest point, or -1 if there is none; callable from any thread. */
  long ageMillis() {
    List<Kept> seen = all;
    return seen.isEmpty() ? -1 : nowMillis() - seen.getLast().takenMillis;
  }

  /** Returns whether the point is here, and the action has run. */
  boolean with(long id, BiConsumer<RecoveryPoint, Pin> action) {
    Optional<Kept> found = all.stream().filter(kept -> kept.point.id() == id).findFirst();
    found.ifPresent(kept -> action.accept(kept.point, kept.pin));
    return found.isPresent();
  }

  void add(RecoveryPoint point, Pin pin) {
    all = Stream.concat(all.stream(), Stream.of(new Kept(point, pin, nowMillis()))).toList();
    thin();
  }

  /**
   * Leaves the first and last point of each five minutes for an hour, and the last of each hour for
   * a day. The hour counts from a point's successor, because until that was taken, the point is the
   * latest before a mistake.
   */
  void thin() {
    long now = nowMillis();
    retain(i -> {
      if (now - all.get(i).takenMillis > DAY_MILLIS) {
        return false;
      }
      boolean isRecent = i == all.size() - 1 || now - all.get(i + 1).takenMillis < HOUR_MILLIS;
      return isRecent
          ? i >= all.size() - UNTHINNED
              || endsPeriod(i, INTERVAL_MILLIS)
              || i == 0
              || endsPeriod(i - 1, INTERVAL_MILLIS)
          : endsPeriod(i, HOUR_MILLIS);
    });
  }

  private boolean endsPeriod(int index, long periodMillis) {
    return index == all.size() - 1
        || all.get(index).point.timeMillis() / periodMillis
            != all.get(index + 1).point.timeMillis() / periodMillis;
  }

  void dropOldest(int count) {
    retain(i -> i >= count);
  }

  private void retain(IntPredicate stays) {
    List<Kept> left = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      if (stays.test(i)) {
        left.add(all.get(i));
      } else {
        all.get(i).pin.close();
      }
    }
    all = List.copyOf(left);
  }
}
