package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.message.ExchangeMessages.ChildrenCompared;
import io.cartwheel.cluster.message.ExchangeMessages.CompareChildren;
import io.cartwheel.cluster.replica.hashtree.HashTree;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Works out which parts of a partition have to be compared row by row. Pure. */
public final class LeafRanges {
  /**
   * Positions from one (inclusive) to another (exclusive; 0 for the end of the ring).
   *
   * @param to equal to {@code from} only if the range is the whole ring
   */
  public record Range(long from, long to) {}

  /**
   * A range costs a round trip and a search on both sides: as much as to compare this many rows
   * that lie on the way.
   */
  private static final int ROWS_WORTH_A_RANGE = 16;

  private LeafRanges() {}

  /** The hashes of the root's children, each the XOR of its leaves. */
  public static List<Long> children(long[] leaves) {
    List<Long> children = new ArrayList<>(HashTree.FANOUT);
    for (int child = 0; child < HashTree.FANOUT; child++) {
      long hash = 0;
      for (int i = 0; i < HashTree.FANOUT; i++) {
        hash ^= leaves[child * HashTree.FANOUT + i];
      }
      children.add(hash);
    }
    return children;
  }

  /** The answer to a peer: our leaves below each child of the root that differs from its own. */
  public static ChildrenCompared compare(long[] leaves, CompareChildren asked) {
    List<Long> ours = children(leaves);
    List<Integer> children = new ArrayList<>();
    List<Long> told = new ArrayList<>();
    for (int child = 0; child < Math.min(ours.size(), asked.hashes().size()); child++) {
      if (!ours.get(child).equals(asked.hashes().get(child))) {
        children.add(child);
        for (int i = 0; i < HashTree.FANOUT; i++) {
          told.add(leaves[child * HashTree.FANOUT + i]);
        }
      }
    }
    return new ChildrenCompared(asked.id(), children, told);
  }

  /** The leaves in which such an answer differs from ours; null if it is malformed. */
  public static @Nullable BitSet differing(long[] ours, ChildrenCompared compared) {
    if (compared.leaves().size() != compared.children().size() * HashTree.FANOUT) {
      return null;
    }
    BitSet differing = new BitSet(HashTree.LEAVES);
    for (int c = 0; c < compared.children().size(); c++) {
      int first = compared.children().get(c) * HashTree.FANOUT;
      for (int i = 0; i < HashTree.FANOUT && first < HashTree.LEAVES; i++) {
        differing.set(first + i, ours[first + i] != compared.leaves().get(c * HashTree.FANOUT + i));
      }
    }
    return differing;
  }

  /**
   * The leaves that differ, as ranges in order. Those between which there are few rows form one
   * range.
   *
   * @param rows about how many the partition has
   */
  public static List<Range> of(BitSet differing, long rows, int partition, int partitions) {
    long leastGap = (long) ROWS_WORTH_A_RANGE * HashTree.LEAVES / Math.max(1, rows);
    List<Range> ranges = new ArrayList<>();
    int next = differing.nextSetBit(0);
    while (next >= 0) {
      int first = next;
      int end;
      do {
        end = differing.nextClearBit(next);
        next = differing.nextSetBit(end);
      } while (next >= 0 && next - end < leastGap);
      ranges.add(
          new Range(
              HashTree.firstOf(partition, partitions, first),
              HashTree.firstOf(partition, partitions, end)));
    }
    return ranges;
  }
}
