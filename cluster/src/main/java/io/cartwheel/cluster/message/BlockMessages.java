package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A transaction's reads of single blocks of a long value. */
@NullMarked
public final class BlockMessages {
  private BlockMessages() {}

  /**
   * Asks for blocks of one version of a value. It does not wait for locks, because the sender holds
   * the key's lock or validates the version later.
   *
   * @param withChecksum false for a reader: the checksum of an unedited value takes a pass over it
   */
  public record ReadBlocks(
      long id,
      int partition,
      long epoch,
      Key key,
      Dot version,
      int blockBytes,
      List<Integer> indexes,
      boolean withChecksum)
      implements Message.Request {
    private static final int INDEX_BYTES = 5;

    /** The reply of a replica that holds this row. */
    public BlocksRead answerFrom(Row row) {
      for (Sibling one : row.siblings()) {
        if (one.form() == Sibling.Form.VALUE && one.dot().equals(version)) {
          BlockString value = one.blocksOf(blockBytes);
          if (indexes.stream().allMatch(index -> index < value.blockCount())) {
            List<byte[]> blocks = indexes.stream().map(value::block).toList();
            return new BlocksRead(id, true, blocks, withChecksum ? value.checksum() : 0);
          }
        }
      }
      return new BlocksRead(id, false, List.of(), 0);
    }

    @Override
    public long batchedBytes() {
      return 2L * HEADER_BYTES + key.bytes().length + (long) INDEX_BYTES * indexes.size();
    }
  }

  /**
   * @param isFound false if the replica no longer holds that version
   * @param blocks in the order of the request
   * @param checksum as {@link BlockString#checksum}, if it was asked for
   */
  public record BlocksRead(long id, boolean isFound, List<byte[]> blocks, long checksum)
      implements Message.Reply {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + blocks.stream().mapToLong(block -> Integer.BYTES + block.length).sum();
    }
  }
}
