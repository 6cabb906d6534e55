package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.EncodingLimits;

/**
 * The end of a stream. It is the note of the key's head, which each write stores anyway.
 *
 * @param lastId the greatest that was added
 * @param node the first ID of the node that Redis would be filling; {@code ~} trims whole nodes
 */
record Tail(StreamId lastId, StreamId node, long nodeEntries, long nodeBytes) {
  /** The first byte of the note; after a conflict of types it may be that of another. */
  private static final int MARK = 's';

  /** About what an entry takes in a node beside its fields. */
  private static final int ENTRY_BYTES = 8;

  static Tail of(byte[] note) {
    if (note.length == 0 || note[0] != MARK) {
      return new Tail(StreamId.MIN, StreamId.MIN, 0, 0);
    }
    ByteReader in = new ByteReader(note, 1, note.length - 1);
    return new Tail(StreamId.read(in), StreamId.read(in), in.readVarint(), in.readVarint());
  }

  /** The last ID comes first, because of concurrent notes the greatest stays. */
  byte[] note() {
    return new ByteWriter()
        .writeByte(MARK)
        .writeRaw(lastId.bytes())
        .writeRaw(node.bytes())
        .writeVarint(nodeEntries)
        .writeVarint(nodeBytes)
        .toByteArray();
  }

  /**
   * With one more entry.
   *
   * @param topId of the last entry that is still there
   */
  Tail with(StreamId id, long bytes, StreamId topId, EncodingLimits limits) {
    boolean fits =
        nodeEntries > 0
            && !node.isAfter(topId)
            && (limits.streamNodeEntries() == 0 || nodeEntries < limits.streamNodeEntries())
            && (limits.streamNodeBytes() == 0 || nodeBytes + bytes < limits.streamNodeBytes());
    return fits
        ? new Tail(id, node, nodeEntries + 1, nodeBytes + bytes + ENTRY_BYTES)
        : new Tail(id, id, 1, bytes + ENTRY_BYTES);
  }

  Tail endingAt(StreamId id) {
    return new Tail(id, node, nodeEntries, nodeBytes);
  }
}
