package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.TransactionFormats;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;

/**
 * A chunk of a commit record as a witness stores it.
 *
 * @param count of the record's chunks
 * @param sentTime hybrid time at which the executor sent it
 */
record StoredChunk(Attempt attempt, int index, int count, long sentTime, byte[] bytes) {
  private static final int FORMAT = DataFormat.COMMIT_RECORD.only();

  /** The chunks of a record follow each other in the order of their names. */
  byte[] name() {
    return new ByteWriter()
        .writeLong(attempt.id().process())
        .writeLong(attempt.id().sequence())
        .writeInt(index)
        .finish();
  }

  byte[] encode() {
    ByteWriter header =
        TransactionFormats.writeAttempt(new ByteWriter().writeByte(FORMAT), attempt)
            .writeVarint(index)
            .writeVarint(count)
            .writeLong(sentTime);
    // With the exact size, the chunk is copied only once.
    return new ByteWriter(header.size() + ByteWriter.sizeOfBytes(bytes.length))
        .writeRaw(header.buffer(), 0, header.size())
        .writeBytes(bytes)
        .finish();
  }

  static StoredChunk decode(byte[] value) {
    ByteReader in = new ByteReader(value);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new MalformedException("a commit record of format " + format);
    }
    return new StoredChunk(
        TransactionFormats.readAttempt(in),
        in.readVarint(Integer.MAX_VALUE),
        in.readVarint(Integer.MAX_VALUE),
        in.readLong(),
        in.readBytes());
  }
}
