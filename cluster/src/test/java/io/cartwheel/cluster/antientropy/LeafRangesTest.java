package io.cartwheel.cluster.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.replica.hashtree.HashTree;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LeafRangesTest {
  @Test
  void rangesOfALargePartition_coverExactlyTheLeavesThatDiffer() {
    for (long seed = 1; seed <= 300; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int partitions = 1 << random.nextInt(15);
      int partition = random.nextInt(partitions);
      int oneIn = 1 + random.nextInt(50);
      BitSet differing = new BitSet();
      for (int leaf = 0; leaf < HashTree.LEAVES; leaf++) {
        differing.set(leaf, random.nextInt(oneIn) == 0);
      }

      List<LeafRanges.Range> ranges = LeafRanges.of(differing, 1_000_000, partition, partitions);

      int borders = 0;
      for (int leaf = 0; leaf < HashTree.LEAVES; leaf++) {
        long first = HashTree.firstOf(partition, partitions, leaf);
        long last = HashTree.firstOf(partition, partitions, leaf + 1) - 1;
        assertEquals(differing.get(leaf), contains(ranges, first), "seed " + seed);
        assertEquals(differing.get(leaf), contains(ranges, last), "seed " + seed);
        borders += differing.get(leaf) && (leaf == 0 || !differing.get(leaf - 1)) ? 1 : 0;
      }
      assertEquals(borders, ranges.size(), "neighbours are one range, seed " + seed);
    }
  }

  private static boolean contains(List<LeafRanges.Range> ranges, long position) {
    return ranges.stream()
        .anyMatch(range ->
            Long.compareUnsigned(range.from(), position) <= 0
                && Long.compareUnsigned(position, range.to() - 1) <= 0);
  }

  @Test
  void leavesWithFewRowsBetweenThem_areOneRange() {
    BitSet differing = new BitSet();
    List.of(3, 10, 18, 500, 1023).forEach(differing::set);

    assertEquals(
        List.of(range(3, 19), range(500, 501), range(1023, 1024)),
        LeafRanges.of(differing, 2 * HashTree.LEAVES, 7, 8));
    assertEquals(List.of(range(3, 1024)), LeafRanges.of(differing, 5, 7, 8));
  }

  private static LeafRanges.Range range(int fromLeaf, int toLeaf) {
    return new LeafRanges.Range(HashTree.firstOf(7, 8, fromLeaf), HashTree.firstOf(7, 8, toLeaf));
  }

  @Test
  void aWholePartition_isOneRange() {
    BitSet all = new BitSet();
    all.set(0, HashTree.LEAVES);

    assertEquals(List.of(new LeafRanges.Range(7L << 61, 0)), LeafRanges.of(all, 0, 7, 8));
    assertEquals(List.of(new LeafRanges.Range(0, 0)), LeafRanges.of(all, 0, 0, 1));
  }

  @Test
  void children_areTheirLeavesTogether() {
    long[] leaves = new long[HashTree.LEAVES];
    leaves[0] = 5;
    leaves[31] = 6;
    leaves[32] = 7;

    List<Long> children = LeafRanges.children(leaves);

    assertEquals(HashTree.FANOUT, children.size());
    assertEquals(5 ^ 6, children.get(0));
    assertEquals(7, children.get(1));
    assertTrue(children.subList(2, 32).stream().allMatch(hash -> hash == 0));
  }
}
