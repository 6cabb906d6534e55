package io.cartwheel.cluster.replica.hints;

import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * How a hint is stored. The key is the length of its target's name (1 byte), the name, and the
 * entry's {@link StorageKey}. The value is the time when the hint was made (8 bytes) and about how
 * many bytes it takes (4 bytes).
 */
public final class HintKey {
  /**
   * A hint.
   *
   * @param createdMillis when it was made, by the cluster's clock
   * @param bytes about how many it takes, with its row if that is foreign
   */
  public record Hint(long createdMillis, int bytes) {}

  private HintKey() {}

  static byte[] of(NodeName target, EntryId id) {
    byte[] name = target.value().getBytes(StandardCharsets.US_ASCII);
    byte[] row = StorageKey.bytesOf(id);
    return ByteBuffer.allocate(1 + name.length + row.length)
        .put((byte) name.length)
        .put(name)
        .put(row)
        .array();
  }

  public static NodeName target(byte[] stored) {
    int length = stored.length == 0 ? 0 : stored[0] & 0xff;
    if (length == 0 || length >= stored.length) {
      throw new StorageException("the data directory is damaged: a hint without a target");
    }
    return new NodeName(new String(stored, 1, length, StandardCharsets.US_ASCII));
  }

  public static EntryId id(byte[] stored) {
    int length = stored[0] & 0xff;
    return RecordDecoder.entryAt(Arrays.copyOfRange(stored, 1 + length, stored.length));
  }

  static byte[] value(Hint hint) {
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
        .putLong(hint.createdMillis())
        .putInt(hint.bytes())
        .array();
  }

  public static Hint hint(byte[] stored) {
    if (stored.length != Long.BYTES + Integer.BYTES) {
      throw new StorageException("the data directory is damaged: a hint of the wrong length");
    }
    ByteBuffer in = ByteBuffer.wrap(stored);
    return new Hint(in.getLong(), in.getInt());
  }
}
