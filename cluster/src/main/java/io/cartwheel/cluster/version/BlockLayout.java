package io.cartwheel.cluster.version;

/**
 * Which edited strings a node keeps as a {@link BlockString}, and the size of their blocks. Tests
 * and the simulator make both numbers tiny.
 *
 * @param thresholdBytes a value of up to this length is one array, and an edit copies it whole
 */
public record BlockLayout(int blockBytes, int thresholdBytes) {
  public static final BlockLayout DEFAULT =
      new BlockLayout(BlockString.DEFAULT_BLOCK_BYTES, 16 << 10);

  public BlockLayout {
    if (blockBytes < 1 || thresholdBytes < blockBytes) {
      throw new IllegalArgumentException("blocks of " + blockBytes + " above " + thresholdBytes);
    }
  }

  public boolean isLarge(long valueBytes) {
    return valueBytes > thresholdBytes;
  }

  /**
   * Up to this length a transaction fetches and commits a value whole, which costs less than
   * another round trip.
   */
  public long wholeInTransactionBytes() {
    return 4L * thresholdBytes;
  }

  /** A fresh write as it is to be stored: only a large edited string stays in blocks. */
  public Sibling applyTo(Sibling fresh) {
    if (!fresh.hasBlocks()) {
      return fresh;
    } else if (!isLarge(fresh.valueBytes())) {
      return fresh.holding(fresh.value());
    }
    BlockString blocks = fresh.blocks();
    return blocks.blockBytes() == blockBytes ? fresh : fresh.holding(blocksOf(blocks));
  }

  /** The same bytes in blocks of this size; a copy only if an edited string has another size. */
  public BlockString blocksOf(BlockString value) {
    return value.blockBytes() == blockBytes ? value : BlockString.of(value.toBytes(), blockBytes);
  }
}
