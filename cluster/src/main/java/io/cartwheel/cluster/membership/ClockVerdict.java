package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the clocks of several nodes say together: their median, and whose clock is wrong. A minority
 * of clocks cannot move the median beyond what the others say. Pure.
 *
 * @param medianMillis ahead of this machine's monotonic clock; null if too few clocks are known to
 *     tell which is wrong
 * @param aheadMillis by how much each clock is ahead of the median, or of this node's own
 * @param wrong nodes whose clocks are off by more than the tolerance, perhaps this one too
 */
record ClockVerdict(
    @Nullable Long medianMillis, SortedMap<NodeName, Long> aheadMillis, SortedSet<NodeName> wrong) {
  /** If two clocks differ, nobody can tell which is wrong. */
  static final int LEAST_CLOCKS = 3;

  static final ClockVerdict NONE =
      new ClockVerdict(null, Collections.emptySortedMap(), Collections.emptySortedSet());

  /**
   * Judges clocks.
   *
   * @param clocks of all nodes that are known
   * @param own this node's clock, which is among them
   * @param before the previous verdict: a clock that was wrong is right again only once it is off
   *     by less than three quarters of the tolerance
   */
  static ClockVerdict of(
      SortedMap<NodeName, ClockBounds> clocks,
      ClockBounds own,
      long toleranceMillis,
      ClockVerdict before) {
    Long median = clocks.size() < LEAST_CLOCKS ? null : median(clocks, own);
    long reference = median == null ? own.middleMillis() : median;
    SortedMap<NodeName, Long> ahead = new TreeMap<>();
    SortedSet<NodeName> wrong = new TreeSet<>();
    for (Map.Entry<NodeName, ClockBounds> clock : clocks.entrySet()) {
      NodeName name = clock.getKey();
      long aheadMillis = clock.getValue().middleMillis() - reference;
      ahead.put(name, aheadMillis);
      long surelyOff = Math.abs(aheadMillis) - clock.getValue().errorMillis();
      boolean wasWrong = before.wrong.contains(name);
      if (surelyOff > (wasWrong ? toleranceMillis / 4 * 3 : toleranceMillis)) {
        wrong.add(name);
      }
    }
    return new ClockVerdict(
        median, Collections.unmodifiableSortedMap(ahead), Collections.unmodifiableSortedSet(wrong));
  }

  boolean isAhead(NodeName name) {
    return aheadMillis.getOrDefault(name, 0L) > 0;
  }

  /**
   * Of an even number, the earlier of the middle two: what expires too early is lost, what expires
   * too late is not.
   */
  private static long median(SortedMap<NodeName, ClockBounds> clocks, ClockBounds own) {
    List<Long> sorted = new ArrayList<>();
    clocks.values().forEach(clock -> sorted.add(clock.estimateNear(own.middleMillis())));
    Collections.sort(sorted);
    return sorted.get((sorted.size() - 1) / 2);
  }
}
