package io.cartwheel.cluster.version;

import com.dynatrace.hash4j.hashing.Hashing;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable string of bytes that is copied on write, block by block. An edit returns a new
 * string that shares all other blocks with this one. Safe for use by all threads.
 *
 * <p>It consists of a <em>base</em>, the array that it was made of, and a persistent radix tree of
 * the blocks that have been edited since. So wrapping an array costs nothing, and an edit costs its
 * blocks and their paths in the tree. Whatever neither holds reads as zeros.
 *
 * <p>The base of a <em>partial</em> string is a {@link BlockSource} instead. Such a string belongs
 * to one transaction, and is never stored or sent.
 */
public final class BlockString {
  static final int DEFAULT_BLOCK_BYTES = 4 << 10;

  public static final BlockString EMPTY = of(new byte[0]);

  private static final int FANOUT_BITS = 5;
  private static final int FANOUT = 1 << FANOUT_BITS;

  /** A block's node, its array's header, its share of the branches, and its hash in the base. */
  private static final int BLOCK_OVERHEAD_BYTES = 64;

  private final Base base;
  private final @Nullable Node root;

  /** The levels of branches: the root spans {@code FANOUT^height} blocks. */
  private final int height;

  private final int editedBlocks;
  private final int length;

  /** The latest result of {@link #toBytes}, so that concurrent readers share one copy. */
  private volatile @Nullable WeakReference<byte[]> flattened;

  private static final class Base {
    final byte[] bytes;
    final int blockBytes;
    final @Nullable BlockSource source;

    /** Entry i is the sum of the hashes of the first i blocks; null until a checksum needs it. */
    private volatile long @Nullable [] prefixSums;

    Base(byte[] bytes, int blockBytes) {
      this.bytes = bytes;
      this.blockBytes = blockBytes;
      this.source = null;
    }

    Base(BlockSource source) {
      this.bytes = Node.NO_BYTES;
      this.blockBytes = source.blockBytes();
      this.source = source;
    }

    int blockCount() {
      return blocksIn(bytes.length, blockBytes);
    }

    boolean isSameAs(Base other) {
      return bytes == other.bytes && Objects.equals(source, other.source);
    }

    long sumOfHashes(long fromBlock, long toBlock) {
      int count = blockCount();
      long[] sums = prefixSums;
      if (sums == null) {
        sums = new long[count + 1];
        for (int i = 0; i < count; i++) {
          int from = i * blockBytes;
          sums[i + 1] = sums[i] + hash(i, bytes, from, Math.min(blockBytes, bytes.length - from));
        }
        prefixSums = sums;
      }
      return sums[(int) Math.min(toBlock, count)] - sums[(int) Math.min(fromBlock, count)];
    }
  }

  /** A block, whose array may end before the block does, or a branch. */
  private static final class Node {
    private static final byte[] NO_BYTES = {};
    private static final @Nullable Node[] NO_CHILDREN = {};

    final byte[] bytes;
    final @Nullable Node[] children;

    /** The sum of the hashes of the blocks that it spans; 0 until a checksum needs it. */
    volatile long sumOfHashes;

    Node(byte[] bytes) {
      this.bytes = bytes;
      this.children = NO_CHILDREN;
    }

    Node(@Nullable Node[] children) {
      this.bytes = NO_BYTES;
      this.children = children;
    }
  }

  private BlockString(Base base, @Nullable Node root, int height, int editedBlocks, int length) {
    this.base = base;
    this.root = root;
    this.height = height;
    this.editedBlocks = editedBlocks;
    this.length = length;
  }

  /** Wraps an array, which must not change afterwards, with blocks of the default size. */
  public static BlockString of(byte[] bytes) {
    return of(bytes, DEFAULT_BLOCK_BYTES);
  }

  /** The same with blocks of this size. */
  public static BlockString of(byte[] bytes, int blockBytes) {
    if (blockBytes < 1) {
      throw new IllegalArgumentException("blocks of " + blockBytes + " bytes");
    }
    return new BlockString(new Base(bytes, blockBytes), null, 0, 0, bytes.length);
  }

  /** A string that takes its blocks from the source when they are read. */
  public static BlockString partial(BlockSource source) {
    return new BlockString(new Base(source), null, 0, 0, source.length());
  }

  public boolean isPartial() {
    return base.source != null;
  }

  /** This partial string with all its edits, given the whole value of its source. */
  public BlockString completedBy(byte[] whole) {
    return new BlockString(new Base(whole, blockBytes()), root, height, editedBlocks, length);
  }

  /** These bytes are about to be read, so a partial string fetches them with its next miss. */
  public void expect(int from, int count) {
    BlockSource source = base.source;
    if (source != null && count > 0 && from < source.length()) {
      int end = (int) Math.min((long) from + count, source.length());
      source.expect(from / blockBytes(), blocksIn(end, blockBytes()));
    }
  }

  /** Its length; for a partial string, only what its edits have changed or added. */
  int heldBytes() {
    BlockSource source = base.source;
    return source == null
        ? length
        : (int) Math.min(length, (long) editedBlocks * blockBytes() + length - source.length());
  }

  public int length() {
    return length;
  }

  /** The length of every block but the last. */
  public int blockBytes() {
    return base.blockBytes;
  }

  public int blockCount() {
    return blocksIn(length, blockBytes());
  }

  /** The memory that it keeps reachable, whether or not other strings share it. */
  public long heapBytes() {
    return base.bytes.length + (long) editedBlocks * (blockBytes() + BLOCK_OVERHEAD_BYTES);
  }

  /** A copy of a range, with zeros where it lies beyond the end. */
  public byte[] read(int from, int count) {
    expect(from, count);
    byte[] range = new byte[count];
    copyTo(from, range, 0, count);
    return range;
  }

  /** A copy of one block. */
  public byte[] block(int index) {
    return read(Objects.checkIndex(index, blockCount()) * blockBytes(), lengthOf(index));
  }

  /** The whole string, which must not be changed. This may copy it, unless it is one array. */
  public byte[] toBytes() {
    byte[] only = root == null ? base.bytes : root.bytes;
    if (only.length == length) {
      return only;
    }
    WeakReference<byte[]> earlier = flattened;
    byte[] all = earlier == null ? null : earlier.get();
    if (all == null) {
      all = read(0, length);
      flattened = new WeakReference<>(all);
    }
    return all;
  }

  /** Copies a range into an array, and leaves that as it is where the string has implied zeros. */
  private void copyTo(int from, byte[] target, int at, int count) {
    int end = (int) Math.min((long) from + count, length);
    for (int next = from; next < end; ) {
      int index = next / blockBytes();
      int step = Math.min(end - next, blockBytes() - next % blockBytes());
      byte[] block = separateBlock(index);
      byte[] source = block == null ? base.bytes : block;
      int offset = block == null ? next : next % blockBytes();
      if (offset < source.length) {
        System.arraycopy(
            source, offset, target, at + next - from, Math.min(step, source.length - offset));
      }
      next += step;
    }
  }

  /** The array of a block that is edited or fetched; null if the base's array has the block. */
  private byte @Nullable [] separateBlock(int index) {
    Node edited = find(index);
    if (edited != null) {
      return edited.bytes;
    }
    BlockSource source = base.source;
    return source != null && index < blocksIn(source.length(), blockBytes())
        ? source.block(index)
        : null;
  }

  /** How many bits are set in the bytes from one index to another, exclusive. */
  long countOnes(int from, int to) {
    long ones = 0;
    for (int next = from; next < to; ) {
      int step = Math.min(to - next, blockBytes() - next % blockBytes());
      byte[] block = separateBlock(next / blockBytes());
      byte[] source = block == null ? base.bytes : block;
      int at = block == null ? next : next % blockBytes();
      int end = Math.min(at + step, source.length);
      for (; at + Long.BYTES <= end; at += Long.BYTES) {
        ones += Long.bitCount((long) ByteWriter.LONGS.get(source, at));
      }
      for (; at < end; at++) {
        ones += Integer.bitCount(source[at] & 0xff);
      }
      next += step;
    }
    return ones;
  }

  /** Writes the bytes and nothing else, without making one array of them first. */
  void writeTo(ByteWriter out) {
    int at = out.size();
    copyTo(0, out.writeZeros(length).buffer(), at, length);
  }

  /** The string with a copy of these bytes at an offset, padded with zeros up to there. */
  public BlockString with(int at, byte[] part) {
    int end = Math.addExact(at, part.length);
    expect(at, part.length);
    BlockString edited = new BlockString(base, root, height, editedBlocks, Math.max(length, end));
    for (int next = at; next < end; ) {
      int index = next / blockBytes();
      int step = Math.min(end - next, blockBytes() - next % blockBytes());
      byte[] block = edited.block(index);
      System.arraycopy(part, next - at, block, next % blockBytes(), step);
      edited = edited.withBlock(index, block);
      next += step;
    }
    return edited;
  }

  private BlockString withBlock(int index, byte[] block) {
    int levels = height;
    while (index >= span(levels)) {
      levels++;
    }
    Node top = put(rootAt(levels), levels, index, new Node(block));
    int count = editedBlocks + (find(index) == null ? 1 : 0);
    // Once every block has been edited, the base is garbage.
    boolean hidesBase = count == blockCount() && base.bytes.length > 0;
    return new BlockString(
        hidesBase ? new Base(Node.NO_BYTES, blockBytes()) : base, top, levels, count, length);
  }

  private static Node put(@Nullable Node node, int level, int index, Node block) {
    if (level == 0) {
      return block;
    }
    @Nullable Node[] children = node == null ? new Node[FANOUT] : node.children.clone();
    int slot = slot(index, level);
    children[slot] = put(children[slot], level - 1, index, block);
    return new Node(children);
  }

  private @Nullable Node find(int index) {
    Node node = index < span(height) ? root : null;
    for (int level = height; level > 0 && node != null; level--) {
      node = node.children[slot(index, level)];
    }
    return node;
  }

  /** The root of the same tree with at least as many levels. */
  private @Nullable Node rootAt(int levels) {
    Node top = root;
    for (int level = height; level < levels && top != null; level++) {
      @Nullable Node[] children = new Node[FANOUT];
      children[0] = top;
      top = new Node(children);
    }
    return top;
  }

  /**
   * The blocks, in ascending order, that an older string lacks or holds with other bytes or another
   * length. Shared blocks are skipped unread, so this is quick if one string is an edit of the
   * other. Unrelated strings are compared in full.
   *
   * @throws IllegalArgumentException if the two differ in their {@link #blockBytes}
   */
  public int[] changedSince(BlockString older) {
    if (older.blockBytes() != blockBytes()) {
      throw new IllegalArgumentException("blocks of " + older.blockBytes() + ", " + blockBytes());
    }
    int common =
        length == older.length ? blockCount() : Math.min(length, older.length) / blockBytes();
    int levels = Math.max(height, older.height);
    while (common > span(levels)) {
      levels++;
    }
    IntStream.Builder changed = IntStream.builder();
    new Comparison(older, common, changed).compare(rootAt(levels), older.rootAt(levels), levels, 0);
    IntStream.range(common, blockCount()).forEach(changed);
    return changed.build().toArray();
  }

  /** Compares the first blocks of this string with those of another, which are equally long. */
  private final class Comparison {
    private final BlockString other;
    private final int blocks;
    private final IntStream.Builder changed;

    Comparison(BlockString other, int blocks, IntStream.Builder changed) {
      this.other = other;
      this.blocks = blocks;
      this.changed = changed;
    }

    void compare(@Nullable Node ours, @Nullable Node theirs, int level, long first) {
      boolean isShared =
          ours == theirs && (base.isSameAs(other.base) || (level == 0 && ours != null));
      if (isShared || first >= blocks) {
        return;
      }
      if (level > 0) {
        for (int i = 0; i < FANOUT; i++) {
          compare(child(ours, i), child(theirs, i), level - 1, first + i * span(level - 1));
        }
      } else if (!Arrays.equals(block((int) first), other.block((int) first))) {
        changed.add((int) first);
      }
    }
  }

  /**
   * The length plus the sum of the blocks' hashes, each seeded with its index. It depends on the
   * bytes and the block size alone. The first call reads the whole string; that of an edit then
   * reads only the edited blocks.
   */
  public long checksum() {
    BlockSource source = base.source;
    if (source == null) {
      return length + sumOfHashes(root, height, 0) + base.sumOfHashes(span(height), Long.MAX_VALUE);
    }
    BlockString original = partial(source);
    long sum = source.checksum() - source.length() + length;
    for (int index : changedSince(original)) {
      sum += hashOfBlock(index) - original.hashOfBlock(index);
    }
    return sum;
  }

  private long hashOfBlock(int index) {
    return hash(index, read(index * blockBytes(), blockBytes()), 0, blockBytes());
  }

  private long sumOfHashes(@Nullable Node node, int level, long first) {
    if (node == null) {
      return base.sumOfHashes(first, first + span(level));
    }
    long sum = node.sumOfHashes;
    if (sum == 0) {
      sum = hash(first, node.bytes, 0, node.bytes.length);
      for (int i = 0; i < node.children.length; i++) {
        sum += sumOfHashes(node.children[i], level - 1, first + i * span(level - 1));
      }
      node.sumOfHashes = sum;
    }
    return sum;
  }

  /** Trailing zeros do not count, so that padding the string changes no hash. */
  private static long hash(long index, byte[] bytes, int from, int count) {
    int end = from + count;
    while (end - from >= Long.BYTES && (long) ByteWriter.LONGS.get(bytes, end - Long.BYTES) == 0) {
      end -= Long.BYTES;
    }
    while (end > from && bytes[end - 1] == 0) {
      end--;
    }
    if (end == from) {
      return 0;
    }
    long ofBytes = Hashing.xxh3_64().hashBytesToLong(bytes, from, end - from);
    return Hashing.xxh3_64().hashLongLongToLong(index, ofBytes);
  }

  private int lengthOf(int index) {
    return Math.min(blockBytes(), length - index * blockBytes());
  }

  private static @Nullable Node child(@Nullable Node branch, int slot) {
    return branch == null ? null : branch.children[slot];
  }

  private static int slot(int index, int level) {
    return (index >>> ((level - 1) * FANOUT_BITS)) & (FANOUT - 1);
  }

  private static long span(int level) {
    return 1L << (level * FANOUT_BITS);
  }

  private static int blocksIn(int bytes, int blockBytes) {
    return (int) (((long) bytes + blockBytes - 1) / blockBytes);
  }

  /** Compares the bytes, whatever the size of the blocks. */
  @Override
  public boolean equals(Object other) {
    if (!(other instanceof BlockString that) || length != that.length) {
      return false;
    }
    boolean isEdited = root != null || that.root != null;
    return (isEdited && blockBytes() == that.blockBytes())
        ? changedSince(that).length == 0
        : Arrays.equals(toBytes(), that.toBytes());
  }

  @Override
  public int hashCode() {
    return length;
  }

  @Override
  public String toString() {
    return length + " B in " + blockCount() + " blocks";
  }
}
