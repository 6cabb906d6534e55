package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.message.RingCodec;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of the ring, in few bytes. One number tells whether two nodes know the same;
 * where it differs, they compare the hashes of blocks of nodes and of partitions, and tell each
 * other only what is in those that differ. Immutable.
 */
public final class RingDigest {
  private static final int BLOCKS_OF_NODES = 64;

  /** A ring of fewer partitions has a block for each. */
  private static final int MAX_BLOCK_BITS = 10;

  /** Of a node that has no table. */
  public static final RingDigest NONE = new RingDigest(List.of(), null, new long[0]);

  private final List<MemberState> seats;
  private final @Nullable PartitionTable table;

  /** Those of the nodes, then those of the partitions; each the xor of the hashes of its parts. */
  private final long[] blocks;

  private final long all;

  private RingDigest(List<MemberState> seats, @Nullable PartitionTable table, long[] blocks) {
    this.seats = seats;
    this.table = table;
    this.blocks = blocks;
    ByteWriter out = new ByteWriter();
    for (long block : blocks) {
      out.writeLong(block);
    }
    this.all = table == null ? 0 : Position.of(out.toByteArray()) | 1;
  }

  /**
   * The digest of what is known now.
   *
   * @param earlier one: only what has changed since is hashed
   */
  public static RingDigest of(
      List<MemberState> seats, @Nullable PartitionTable table, RingDigest earlier) {
    if (table == null) {
      return NONE;
    }
    int length = 1 + blockOf(table.partitions() - 1, table.partitions());
    long[] blocks = Arrays.copyOf(earlier.blocks, length);
    if (!seats.equals(earlier.seats)) {
      Arrays.fill(blocks, 0, BLOCKS_OF_NODES, 0);
      for (MemberState state : seats) {
        blocks[blockOf(state.name())] ^= hash(state);
      }
    }
    PartitionTable known = earlier.table;
    BitSet changed = table.changedSince(known);
    for (int p = changed.nextSetBit(0); p >= 0; p = changed.nextSetBit(p + 1)) {
      long before = known == null ? 0 : hash(p, known.entry(p));
      blocks[blockOf(p, table.partitions())] ^= before ^ hash(p, table.entry(p));
    }
    return new RingDigest(seats, table, blocks);
  }

  /** What a member says of itself, like its addresses, reaches each node by its connection. */
  private static long hash(MemberState state) {
    ByteWriter out = new ByteWriter();
    RingCodec.writeName(out, state.name());
    RingCodec.writeWord(out, state);
    return Position.of(out.toByteArray());
  }

  private static long hash(int partition, PartitionTable.Entry entry) {
    ByteWriter out = new ByteWriter();
    out.writeVarint(partition);
    RingCodec.writeEntry(out, entry);
    return Position.of(out.toByteArray());
  }

  static int blockOf(NodeName node) {
    long hash = Position.of(node.value().getBytes(StandardCharsets.UTF_8));
    return (int) hash & (BLOCKS_OF_NODES - 1);
  }

  static int blockOf(int partition, int partitions) {
    int shift = Math.max(0, Integer.numberOfTrailingZeros(partitions) - MAX_BLOCK_BITS);
    return BLOCKS_OF_NODES + (partition >> shift);
  }

  /** Tells whether two nodes know the same; 0 without a table. */
  public long all() {
    return all;
  }

  /** All blocks, to be compared with those of another node. */
  List<Long> blocks() {
    return Arrays.stream(blocks).boxed().toList();
  }

  /** Whether another node's blocks differ in this one. */
  boolean differs(List<Long> others, int block) {
    return others.size() != blocks.length || others.get(block) != blocks[block];
  }
}
