package io.cartwheel.cluster.time;

import io.cartwheel.cluster.ring.NodeName;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Whose wall clock is wrong. Pure.
 *
 * @param aheadMillis by how much each clock is ahead of cluster time
 * @param wrong nodes whose clocks are off by more than the tolerance, perhaps this one too
 */
record ClockVerdict(SortedMap<NodeName, Long> aheadMillis, SortedSet<NodeName> wrong) {
  static final ClockVerdict NONE =
      new ClockVerdict(Collections.emptySortedMap(), Collections.emptySortedSet());

  /**
   * The verdict after this one. A clock that was wrong is right again only once it is off by less
   * than three quarters of the tolerance.
   *
   * @param offsetMillis of cluster time
   */
  ClockVerdict next(
      SortedMap<NodeName, ClockBounds> clocks, long offsetMillis, long toleranceMillis) {
    SortedMap<NodeName, Long> ahead = new TreeMap<>();
    SortedSet<NodeName> off = new TreeSet<>();
    for (Map.Entry<NodeName, ClockBounds> clock : clocks.entrySet()) {
      NodeName name = clock.getKey();
      long millis = clock.getValue().middleMillis() - offsetMillis;
      ahead.put(name, millis);
      long surelyOff = Math.abs(millis) - clock.getValue().errorMillis();
      if (surelyOff > (wrong.contains(name) ? toleranceMillis / 4 * 3 : toleranceMillis)) {
        off.add(name);
      }
    }
    return new ClockVerdict(
        Collections.unmodifiableSortedMap(ahead), Collections.unmodifiableSortedSet(off));
  }

  boolean isAhead(NodeName name) {
    return aheadMillis.getOrDefault(name, 0L) > 0;
  }
}
