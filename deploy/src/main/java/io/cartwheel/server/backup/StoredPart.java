package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;

/**
 * A record of a segment.
 *
 * @param part an encoded {@link KeyPart}
 */
record StoredPart(int database, byte[] key, byte[] part) {
  int sizeBytes() {
    return key.length + part.length;
  }

  void write(ByteWriter out) {
    out.writeVarint(database).writeBytes(key).writeBytes(part);
  }

  static StoredPart read(ByteReader in) {
    return new StoredPart(in.readVarint(Integer.MAX_VALUE), in.readBytes(), in.readBytes());
  }
}
