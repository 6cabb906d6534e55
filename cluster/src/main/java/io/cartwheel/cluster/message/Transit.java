package io.cartwheel.cluster.message;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/**
 * What a member knows of writes that are still on their way. Its sets must not be changed.
 *
 * @param behind the partitions in which its replica may have missed a write
 * @param undelivered the partitions of the commit records that it has taken over and not yet
 *     brought to their write quorums, and of those that an unreachable witness may hold
 * @param receivedTime its site has the writes of all other sites up to this hybrid time; 0 unless
 *     sites are linked
 */
@NullMarked
public record Transit(BitSet behind, BitSet undelivered, long receivedTime) {
  public boolean isEmpty() {
    return behind.isEmpty() && undelivered.isEmpty() && receivedTime == 0;
  }

  void write(ByteWriter out) {
    out.writeBytes(behind.toByteArray()).writeBytes(undelivered.toByteArray());
    out.writeLong(receivedTime);
  }

  static Transit read(ByteReader in) {
    return new Transit(
        BitSet.valueOf(in.readBytes()), BitSet.valueOf(in.readBytes()), in.readLong());
  }
}
