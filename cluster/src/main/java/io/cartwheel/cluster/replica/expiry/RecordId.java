package io.cartwheel.cluster.replica.expiry;

import io.cartwheel.storage.StorageException;
import java.nio.ByteBuffer;

/**
 * The storage key of one record of a {@link TimingWheel}. Its bytes sort by the fields in order.
 *
 * @param openMillis when the record's bucket is to be read; not negative
 * @param generation tells the records since the last rebuild from older ones
 * @param sequence tells apart the records of one bucket
 */
record RecordId(int shard, int level, long openMillis, long generation, long sequence) {
  private static final int BYTES = Integer.BYTES + 1 + 3 * Long.BYTES;

  /** A key before all records of a level that open at this time or later. */
  static byte[] before(int shard, int level, long openMillis) {
    return new RecordId(shard, level, openMillis, 0, 0).bytes();
  }

  byte[] bytes() {
    return ByteBuffer.allocate(BYTES)
        .putInt(shard)
        .put((byte) level)
        .putLong(openMillis)
        .putLong(generation)
        .putLong(sequence)
        .array();
  }

  static RecordId of(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new StorageException(
          "the data directory is damaged, or of a later format: a key of "
              + bytes.length
              + " bytes in the expiry index");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new RecordId(in.getInt(), in.get(), in.getLong(), in.getLong(), in.getLong());
  }
}
