package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.message.BlockMessages.BlocksRead;
import io.cartwheel.cluster.message.BlockMessages.ReadBlocks;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.version.BlockSource;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Sibling;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a long value that an attempt has fetched, and those that it misses. For one thread
 * at a time.
 */
@NullMarked
public final class FetchedBlocks implements BlockSource {
  /** A round trip costs about as much as sending so many bytes. */
  private static final int ROUND_TRIP_BYTES = 32 << 10;

  private static final int MAX_FETCH_BYTES = 256 << 10;

  /** A block's map entry, its boxed index and its array's header. */
  private static final int BLOCK_OVERHEAD_BYTES = 80;

  /** A whole value is held as it was loaded, as it is edited, and for the commit record. */
  private static final int WHOLE_COPIES = 3;

  private final Dot version;
  private final int length;
  private final int blockBytes;
  private final Map<Integer, byte[]> blocks = new HashMap<>();
  private final BitSet wanted = new BitSet();
  private @Nullable Long checksum;
  private boolean wantsChecksum;
  private int fetches;

  FetchedBlocks(Sibling omitted, int blockBytes) {
    this.version = omitted.dot();
    this.length = omitted.storedBytes();
    this.blockBytes = blockBytes;
  }

  @Override
  public int length() {
    return length;
  }

  @Override
  public int blockBytes() {
    return blockBytes;
  }

  @Override
  public void expect(int from, int to) {
    for (int index = from; index < to; index++) {
      if (!blocks.containsKey(index)) {
        wanted.set(index);
      }
    }
  }

  @Override
  public byte[] block(int index) {
    byte[] block = blocks.get(index);
    if (block == null) {
      wanted.set(index);
      throw new CacheMiss();
    }
    return block;
  }

  @Override
  public long checksum() {
    if (checksum == null) {
      expectEdit();
      throw new CacheMiss();
    }
    return checksum;
  }

  /** The patch will need the checksum, which then comes with the next blocks. */
  void expectEdit() {
    wantsChecksum = checksum == null;
  }

  public boolean missesBlocks() {
    return !wanted.isEmpty();
  }

  /**
   * Whether the blocks that are missing, or the round trips so far, cost about as much as the whole
   * value.
   */
  boolean isWholeCheaper(long spareBytes) {
    return (long) WHOLE_COPIES * length <= spareBytes
        && (2L * wanted.cardinality() * blockBytes > length
            || (long) fetches * ROUND_TRIP_BYTES > length + ROUND_TRIP_BYTES);
  }

  /** The next portion of what is missing. */
  public Portion nextPortion() {
    return new Portion();
  }

  /** What one round trip brings. A question that is sent again asks for the same. */
  public final class Portion {
    private final List<Integer> indexes =
        wanted.stream().limit(Math.max(1, MAX_FETCH_BYTES / blockBytes)).boxed().toList();
    private final boolean withChecksum = wantsChecksum;

    public ReadBlocks question(long id, Owners owners, Key key) {
      return new ReadBlocks(
          id, owners.partition(), owners.epoch(), key, version, blockBytes, indexes, withChecksum);
    }

    /** Returns false if the replica no longer holds the value. */
    public boolean take(BlocksRead reply) {
      if (!reply.isFound()) {
        return false;
      }

      fetches++;
      for (int i = 0; i < indexes.size(); i++) {
        blocks.put(indexes.get(i), reply.blocks().get(i));
        wanted.clear(indexes.get(i));
      }
      if (withChecksum) {
        checksum = reply.checksum();
        wantsChecksum = false;
      }
      return true;
    }
  }

  long sizeBytes() {
    return (long) blocks.size() * (blockBytes + BLOCK_OVERHEAD_BYTES);
  }
}
