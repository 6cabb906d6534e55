package io.cartwheel.cluster.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClockVerdictTest {
  private static final long TOLERANCE = 5_000;
  private static final long[] OFFSETS = {-60_000, -5_001, -40, 0, 3, 5_000, 20_000};

  private static SortedMap<NodeName, ClockBounds> clocks(long... aheadMillis) {
    SortedMap<NodeName, ClockBounds> clocks = new TreeMap<>();
    for (int i = 0; i < aheadMillis.length; i++) {
      clocks.put(new NodeName("n" + i), new ClockBounds(aheadMillis[i], aheadMillis[i], 0));
    }
    return clocks;
  }

  private static ClockVerdict judge(long... aheadMillis) {
    return judge(clocks(aheadMillis), ClockVerdict.NONE);
  }

  private static ClockVerdict judge(SortedMap<NodeName, ClockBounds> clocks, ClockVerdict before) {
    return before.next(clocks, 0, TOLERANCE);
  }

  /** Where the first node, which runs on the true time, is told to go. */
  private static Long target(int members, long... aheadMillis) {
    List<PeerClock> peers =
        clocks(aheadMillis).values().stream()
            .skip(1)
            .map(wall -> new PeerClock(wall, new ClockReading(0, 0, 0, 0, null)))
            .toList();
    return new ClockVotes(aheadMillis[0], peers, members, TOLERANCE).target(0);
  }

  private static long count(Collection<Long> ahead, long fromMillis, long toMillis) {
    return ahead.stream().filter(a -> a >= fromMillis && a <= toMillis).count();
  }

  /** All clusters of three to five nodes with clocks off by each of some amounts. */
  @Test
  void whereMostClocksAgree_theMedianIsAmongThem_andTheOthersAreWrong() {
    for (int nodes = 3; nodes <= 5; nodes++) {
      long worlds = Math.round(Math.pow(OFFSETS.length, nodes));
      for (long world = 0; world < worlds; world++) {
        long[] ahead = new long[nodes];
        long rest = world;
        for (int i = 0; i < nodes; i++) {
          ahead[i] = OFFSETS[(int) (rest % OFFSETS.length)];
          rest /= OFFSETS.length;
        }
        check(ahead);
      }
    }
  }

  private static void check(long[] ahead) {
    long median = Objects.requireNonNullElse(target(ahead.length, ahead), 0L);
    ClockVerdict verdict = ClockVerdict.NONE.next(clocks(ahead), median, TOLERANCE);
    String world = java.util.Arrays.toString(ahead) + ": " + verdict;
    assertEquals(ahead.length, verdict.aheadMillis().size());
    // Counted, not sorted: no more than half are earlier, and no more than half are later.
    assertTrue(
        2 * count(verdict.aheadMillis().values(), Long.MIN_VALUE, -1) <= ahead.length, world);
    assertTrue(2 * count(verdict.aheadMillis().values(), 1, Long.MAX_VALUE) <= ahead.length, world);
    for (int i = 0; i < ahead.length; i++) {
      boolean isOff = Math.abs(ahead[i] - median) > TOLERANCE;
      assertEquals(isOff, verdict.wrong().contains(new NodeName("n" + i)), world);
    }
  }

  @Test
  void halfOfTheClocks_orAMinorityOfTwo_cannotMoveTheTime() {
    assertEquals(0, target(4, -60_000, -60_000, 0, 0));
    assertNull(target(5, 20_000, 20_000));
    assertNull(target(3, 20_000));
    assertNull(target(3, 20_000, 60_000));
    assertEquals(20_000, target(3, 20_000, 20_003));
  }

  @Test
  void ofTwo_theOneThatLeavesClusterTime_isWrong() {
    ClockVerdict verdict = judge(0, 20_000);
    assertEquals(0, target(2, 0, 20_000));
    assertEquals(0, target(2, -20_000, 0));
    assertEquals("{n0=0, n1=20000}", verdict.aheadMillis().toString());
    assertEquals("[n1]", verdict.wrong().toString());
  }

  @Test
  void clockNearTheTolerance_isNotWrongAndRightInTurns() {
    ClockVerdict verdict = judge(0, 0, 5_100);
    assertEquals("[n2]", verdict.wrong().toString());
    verdict = judge(clocks(0, 0, 4_000), verdict);
    assertEquals("[n2]", verdict.wrong().toString());
    verdict = judge(clocks(0, 0, 3_700), verdict);
    assertEquals("[]", verdict.wrong().toString());
    verdict = judge(clocks(0, 0, 4_900), verdict);
    assertEquals("[]", verdict.wrong().toString());
  }

  @Test
  void whatIsNotSure_isNotWrong() {
    SortedMap<NodeName, ClockBounds> clocks = clocks(0, 0, 0);
    clocks.put(new NodeName("n2"), new ClockBounds(4_000, 7_000, 0));
    assertEquals("[]", judge(clocks, ClockVerdict.NONE).wrong().toString());
  }
}
