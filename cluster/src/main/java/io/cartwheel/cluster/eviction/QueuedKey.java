package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;

/**
 * One write of a key, in its cache's queue. It is obsolete once the key has another version.
 *
 * @param version see {@link #versionOf}
 * @param bytes what the key counts toward the limit
 * @param isMeasured false for a collection whose elements are not yet included in the bytes
 */
record QueuedKey(Key key, long version, long bytes, boolean isMeasured) {
  /** About what the engine stores of a row besides its name and value. */
  private static final int ROW_OVERHEAD_BYTES = 64;

  static QueuedKey of(Key key, Row row) {
    return new QueuedKey(key, versionOf(row), bytesOf(key, row), !hasElements(row));
  }

  /** The hybrid time of the latest write; one to an element writes the head too. */
  static long versionOf(Row head) {
    return head.latestTime();
  }

  /** Whether a key with this row may have live elements. */
  static boolean hasElements(Row head) {
    return head.elements().hasWritesAfter(0);
  }

  /** What a row counts toward the limit; 0 if it has no value. */
  static long bytesOf(EntryId id, Row row) {
    long bytes = 0;
    for (int i = 0; i < row.count(); i++) {
      bytes += row.sibling(i).hasValue() ? ROW_OVERHEAD_BYTES + row.sibling(i).storedBytes() : 0;
    }
    return bytes == 0 ? 0 : bytes + id.key().length + id.element().length;
  }

  QueuedKey withElements(long elementBytes) {
    return new QueuedKey(key, version, bytes + elementBytes, true);
  }

  void write(ByteWriter out) {
    out.writeVarint(key.database()).writeBytes(key.bytes());
    out.writeLong(version).writeVarint(bytes).writeBoolean(isMeasured);
  }

  static QueuedKey read(ByteReader in) {
    Key key = new Key((int) in.readVarint(), in.readBytes());
    return new QueuedKey(key, in.readLong(), in.readVarint(), in.readBoolean());
  }
}
