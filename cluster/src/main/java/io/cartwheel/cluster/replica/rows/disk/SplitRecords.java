package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.StorageIterator;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The records of a <em>split</em> string: a header under the key's own place, and one record for
 * each block of the value. A block's place is that of an element whose name no {@code ElementKind}
 * gives, so the blocks are moved, routed and lost with their key.
 *
 * <pre>
 * header      = 3, block size (varint), length (varint), checksum (8), stored row without its value
 * block's key = the key's place, 0xff, index (4)
 * </pre>
 */
public final class SplitRecords {
  private static final int FORMAT = DataFormat.SPLIT_STRING.only();
  private static final byte BLOCK_MARK = (byte) 0xff;
  private static final int BLOCK_NAME_BYTES = 1 + Integer.BYTES;

  private SplitRecords() {}

  /** A decoded header; the row's one sibling knows the length of its omitted value. */
  public record Header(StoredRow versions, long checksum) {
    /**
     * @throws MalformedException if the record is not a header
     */
    public static Header decode(byte[] record) {
      ByteReader in = new ByteReader(record, 1, record.length - 1);
      int blockBytes = in.readVarint(Integer.MAX_VALUE);
      int length = in.readVarint(Integer.MAX_VALUE);
      long checksum = in.readLong();
      StoredRow stored = RowCodec.decodeVersions(record, in.position(), in.remaining());
      Row row = stored.row();
      if (blockBytes == 0 || row.count() != 1 || row.sibling(0).form() != Sibling.Form.OMITTED) {
        throw new MalformedException("the header of a split string with " + row);
      }
      Row sized = new Row(row.context(), List.of(row.sibling(0).omitting(length)));
      return new Header(new StoredRow(sized, stored.mint(), blockBytes), checksum);
    }

    public int length() {
      return versions.row().sibling(0).storedBytes();
    }

    /**
     * Reads the blocks, and returns the whole row.
     *
     * @param records stands on this header, and is left on its last block
     * @param elements gets the records between the two. An element can arrive before the head that
     *     tells of it, so a string may have some for a while
     * @throws MalformedException if a block is missing or has other bytes
     */
    public StoredRow join(StorageIterator records, BiConsumer<byte[], byte[]> elements) {
      byte[] head = records.key();
      byte[] firstBlock = placeOfBlock(head, 0);
      int blockBytes = versions.blockBytes();
      byte[] bytes = new byte[length()];
      for (int index = 0; index < versions.blockCount(); ) {
        byte[] place = records.next() ? records.key() : StorageKey.END.bytes();
        if (Arrays.compareUnsigned(place, firstBlock) < 0) {
          elements.accept(place, records.value());
          continue;
        }
        byte[] block = Arrays.equals(place, placeOfBlock(head, index)) ? records.value() : null;
        int offset = index * blockBytes;
        if (block == null || block.length != Math.min(blockBytes, bytes.length - offset)) {
          throw new MalformedException(StorageKey.entryAt(head) + " lacks block " + index);
        }
        System.arraycopy(block, 0, bytes, offset, block.length);
        index++;
      }
      BlockString value = BlockString.of(bytes, blockBytes);
      if (value.checksum() != checksum) {
        throw new MalformedException(
            "the blocks of " + StorageKey.entryAt(head) + " fail its checksum");
      }
      return new StoredRow(versions.row().holding(value), versions.mint(), blockBytes);
    }
  }

  public static boolean isHeader(byte @Nullable [] record) {
    return record != null && record.length > 0 && record[0] == FORMAT;
  }

  /** Appends the header of a row that {@link StoredRow#isSplit}. */
  public static void writeHeader(ByteWriter out, StoredRow stored) {
    BlockString value = stored.row().sibling(0).blocks();
    out.writeByte(FORMAT).writeVarint(value.blockBytes()).writeVarint(value.length());
    RowCodec.writeVersions(out.writeLong(value.checksum()), stored.versionsOnly());
  }

  /**
   * @param head the place of the string's key
   */
  public static byte[] placeOfBlock(byte[] head, int index) {
    return ByteBuffer.allocate(head.length + BLOCK_NAME_BYTES)
        .put(head)
        .put(BLOCK_MARK)
        .putInt(index)
        .array();
  }

  public static boolean isBlock(byte[] place) {
    if (place.length < BLOCK_NAME_BYTES || place[place.length - BLOCK_NAME_BYTES] != BLOCK_MARK) {
      return false;
    }
    EntryId entry = StorageKey.entryAt(place);
    return entry != null && entry.element().length == BLOCK_NAME_BYTES;
  }

  /**
   * The whole row under a header, for tools that work on the store of a stopped node.
   *
   * @return null if the header is not there, or its blocks are damaged
   */
  public static @Nullable StoredRow readIfIntact(BackingStore store, EntryId key) {
    byte[] head = StorageKey.bytesOf(key);
    try (StorageIterator records =
        store.iterate(NodeStore.ROWS, head, StorageKey.afterKeyOf(key).bytes())) {
      return records.next() && Arrays.equals(records.key(), head) && isHeader(records.value())
          ? Header.decode(records.value()).join(records, (place, element) -> {})
          : null;
    } catch (MalformedException damaged) {
      return null;
    }
  }
}
