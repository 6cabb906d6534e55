package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.VirtualNetwork.Passage;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** What becomes of messages in a storm. */
final class Weather implements VirtualNetwork.Weather {
  private static final long MILLI = 1_000_000;

  /**
   * Where tombstones are reaped: the old value comes once more when its tombstone may have gone, as
   * it might from a node that was away. Connections double nothing, and no other message would come
   * so late.
   */
  private static final long LATEST_DOUBLE_MILLIS = 30_000;

  /** A slow link is at times slower by this share of its delay. */
  private static final int JITTER_PART = 8;

  private static final long JITTER_MILLIS = 6;

  private final Plan plan;
  private final SplittableRandom random;
  private final Calm calm;
  private final Fault.Counts counts;
  private final int percent;

  /** How late what goes one way between two addresses is. */
  final Map<Way, Long> slow = new HashMap<>();

  /** The ways on which rows to be merged are lost. */
  final Set<Way> unmerged = new HashSet<>();

  Weather(Plan plan, SplittableRandom random, Calm calm, Fault.Counts counts) {
    this.calm = calm;
    this.plan = plan;
    this.random = random;
    this.counts = counts;
    this.percent = List.of(2, 6, 15).get(plan.intensity() - 1);
  }

  @Override
  public Passage passage(String from, String to, Message message, long fairDelayNanos) {
    Way way = new Way(from, to);
    List<Long> delays = new ArrayList<>(2);
    boolean isUnmerged = Wire.bringsRows(message) && unmerged.contains(way);
    if (isUnmerged || hits(way, Fault.LOST)) {
      return new Passage(delays, false);
    }
    long delayNanos = delay(way, fairDelayNanos);
    if (delayNanos > fairDelayNanos) {
      calm.holdBack(way, delayNanos);
    }
    // No fault: it only lets the messages of transactions on different links overtake each other.
    long jitterNanos =
        plan.transactions() && random.nextInt(4) == 0 ? random.nextLong(JITTER_MILLIS * MILLI) : 0;
    delays.add(slow(way) + delayNanos + jitterNanos);
    if (hits(way, Fault.DOUBLED)) {
      if (plan.mayReviveTheReaped() && Wire.bringsRows(message) && random.nextBoolean()) {
        delays.add(random.nextLong(1, LATEST_DOUBLE_MILLIS) * MILLI);
        return new Passage(delays, true);
      }
      delays.add(delay(way, late(way, random.nextLong(1, 400) * MILLI)));
    }
    return new Passage(delays, hits(way, Fault.OVERTAKEN));
  }

  private long slow(Way way) {
    Long nanos = slow.get(way);
    return nanos == null ? 0 : random.nextLong(nanos, nanos + nanos / JITTER_PART);
  }

  private long delay(Way way, long fairDelayNanos) {
    return hits(way, Fault.LATE) ? late(way, random.nextLong(5, 600) * MILLI) : fairDelayNanos;
  }

  private long late(Way way, long nanos) {
    calm.disturb(way, nanos + Storms.feltNanos(Fault.LATE));
    return nanos;
  }

  private boolean hits(Way way, Fault fault) {
    if (plan.has(fault) && random.nextInt(100) < percent) {
      counts.add(fault);
      calm.disturb(way, Storms.feltNanos(fault));
      return true;
    }
    return false;
  }
}
