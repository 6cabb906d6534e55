package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.VirtualNetwork.Passage;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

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
  final SortedMap<String, Long> slow = new TreeMap<>();

  /** The ways on which rows to be merged are lost. */
  final SortedSet<String> unmerged = new TreeSet<>();

  Weather(Plan plan, SplittableRandom random, Calm calm, Fault.Counts counts) {
    this.calm = calm;
    this.plan = plan;
    this.random = random;
    this.counts = counts;
    this.percent = List.of(2, 6, 15).get(plan.intensity() - 1);
  }

  @Override
  public Passage passage(String from, String to, Message message, long fairDelayNanos) {
    List<Long> delays = new ArrayList<>(2);
    boolean isUnmerged = Wire.bringsRows(message) && unmerged.contains(LinkFaults.way(from, to));
    if (isUnmerged || hits(Fault.LOST)) {
      return new Passage(delays, false);
    }
    long delayNanos = delay(fairDelayNanos);
    if (delayNanos > fairDelayNanos) {
      calm.holdBack(LinkFaults.way(from, to), delayNanos);
    }
    // No fault: it only lets the messages of transactions on different links overtake each other.
    long jitterNanos =
        plan.transactions() && random.nextInt(4) == 0 ? random.nextLong(JITTER_MILLIS * MILLI) : 0;
    delays.add(slow(from, to) + delayNanos + jitterNanos);
    if (hits(Fault.DOUBLED)) {
      if (plan.mayReviveTheReaped() && Wire.bringsRows(message) && random.nextBoolean()) {
        delays.add(random.nextLong(1, LATEST_DOUBLE_MILLIS) * MILLI);
        return new Passage(delays, true);
      }
      delays.add(delay(late(random.nextLong(1, 400) * MILLI)));
    }
    return new Passage(delays, hits(Fault.OVERTAKEN));
  }

  private long slow(String from, String to) {
    Long nanos = slow.get(LinkFaults.way(from, to));
    return nanos == null ? 0 : random.nextLong(nanos, nanos + nanos / JITTER_PART);
  }

  private long delay(long fairDelayNanos) {
    return hits(Fault.LATE) ? late(random.nextLong(5, 600) * MILLI) : fairDelayNanos;
  }

  private long late(long nanos) {
    calm.disturb(nanos + FaultInjector.feltNanos(Fault.LATE));
    return nanos;
  }

  private boolean hits(Fault fault) {
    if (plan.has(fault) && random.nextInt(100) < percent) {
      counts.add(fault);
      calm.disturb(FaultInjector.feltNanos(fault));
      return true;
    }
    return false;
  }
}
