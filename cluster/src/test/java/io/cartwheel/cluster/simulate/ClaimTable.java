package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.message.RingCodec;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Placement;
import io.cartwheel.cluster.ring.Planner;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;

/**
 * How evenly the load lies on the nodes, by the way the ring is cut up and given out: the table of
 * DeCandia et al., "Dynamo", 2007, section 6.2 (figure 8), with {@link Placement} beside it.
 * Efficiency is the mean load of a node over that of the busiest one.
 */
final class ClaimTable {
  static final int NODES = 30;
  private static final int COPIES = 3;
  private static final int KEYS = 100_000;
  private static final int RINGS = 10;

  /** As in most studies of caches. */
  private static final double ZIPF_EXPONENT = 0.99;

  /** An address in the table that each node keeps. */
  private static final int NODE_BYTES = 2;

  private static final int TOKEN_BYTES = Long.BYTES + NODE_BYTES;
  private static final int BITS = 62;

  /**
   * A line.
   *
   * @param bytes of the table at each node
   */
  record Line(String strategy, long bytes, double uniform, double zipf) {
    @Override
    public String toString() {
      return String.format("%-58s %9d %8.3f %8.3f", strategy, bytes, uniform, zipf);
    }
  }

  /** Who owns a key at a position from 0 up to 2 to the power of {@value #BITS}. */
  private interface Ring {
    List<Integer> owners(long position);
  }

  private ClaimTable() {}

  static void print() {
    System.out.println(
        NODES
            + " nodes, "
            + COPIES
            + " copies, "
            + KEYS
            + " keys; efficiency is mean over most load");
    System.out.printf("%-58s %9s %8s %8s%n", "", "bytes", "uniform", "Zipf");
    lines().forEach(System.out::println);
  }

  static List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    for (int tokens : new int[] {8, 64, 512}) {
      long bytes = (long) NODES * tokens * TOKEN_BYTES;
      String each = tokens + " random tokens per node, ";
      lines.add(
          line("1: " + each + "parts between them", bytes, seed -> byTokens(seed, tokens, 0)));
      lines.add(
          line("2: " + each + "16384 equal parts", bytes, seed -> byTokens(seed, tokens, 14)));
    }
    for (int bits : new int[] {8, 10, 12}) {
      int parts = 1 << bits;
      lines.add(
          line(
              "3: " + parts + " equal parts, as many for each node",
              (long) parts * NODE_BYTES,
              seed -> byEqualShares(seed, bits)));
      PartitionTable table = claimed(parts);
      ByteWriter out = new ByteWriter();
      RingCodec.writeTable(out, table);
      lines.add(
          line(
              "Cartwheel: " + parts + " partitions",
              out.toByteArray().length,
              seed -> position -> owners(table, (int) (position >>> (BITS - bits)))));
    }
    return lines;
  }

  private static Line line(String strategy, long bytes, IntFunction<Ring> rings) {
    return new Line(
        strategy,
        bytes,
        efficiency(rings, rank -> 1.0),
        efficiency(rings, rank -> Math.pow(rank + 1, -ZIPF_EXPONENT)));
  }

  private static double efficiency(IntFunction<Ring> rings, ToDoubleFunction<Integer> popularity) {
    double sum = 0;
    for (int seed = 0; seed < RINGS; seed++) {
      Ring ring = rings.apply(seed);
      Random keys = new Random(1_000 + seed);
      double[] loads = new double[NODES];
      for (int rank = 0; rank < KEYS; rank++) {
        double load = popularity.applyAsDouble(rank);
        for (int owner : ring.owners(keys.nextLong() >>> (Long.SIZE - BITS))) {
          loads[owner] += load;
        }
      }
      double mean = Arrays.stream(loads).average().orElseThrow();
      sum += mean / Arrays.stream(loads).max().orElseThrow();
    }
    return sum / RINGS;
  }

  /**
   * Strategies 1 and 2.
   *
   * @param bits of the number of equal parts; 0 for one part between each two tokens
   */
  private static Ring byTokens(int seed, int tokens, int bits) {
    Random random = new Random(seed);
    TreeMap<Long, Integer> ring = new TreeMap<>();
    for (int i = 0; i < NODES * tokens; i++) {
      ring.put(random.nextLong() >>> (Long.SIZE - BITS), i % NODES);
    }
    return position -> {
      long from = bits == 0 ? position : ((position >>> (BITS - bits)) + 1) << (BITS - bits);
      List<Integer> owners = new ArrayList<>();
      Map.Entry<Long, Integer> next = ring.ceilingEntry(from);
      while (owners.size() < COPIES) {
        next = next == null ? ring.firstEntry() : next;
        if (!owners.contains(next.getValue())) {
          owners.add(next.getValue());
        }
        next = ring.higherEntry(next.getKey());
      }
      return owners;
    };
  }

  /** Strategy 3. */
  private static Ring byEqualShares(int seed, int bits) {
    List<Integer> holders = new ArrayList<>();
    for (int part = 0; part < 1 << bits; part++) {
      holders.add(part % NODES);
    }
    Collections.shuffle(holders, new Random(seed));
    return position -> {
      List<Integer> owners = new ArrayList<>();
      for (int part = (int) (position >>> (BITS - bits)); owners.size() < COPIES; part++) {
        int holder = holders.get(part % holders.size());
        if (!owners.contains(holder)) {
          owners.add(holder);
        }
      }
      return owners;
    };
  }

  private static PartitionTable claimed(int partitions) {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      members.add(new Member(new NodeName("n" + (100 + i)), i, "a", "b", "c", "", 1));
    }
    return Planner.firstTable(members, COPIES, partitions);
  }

  private static List<Integer> owners(PartitionTable table, int partition) {
    return table.entry(partition).committed().stream()
        .map(name -> Integer.parseInt(name.value().substring(1)) - 100)
        .toList();
  }
}
