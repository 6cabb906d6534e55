package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.backup.KeyPart;
import java.util.Arrays;

/**
 * A record of a segment.
 *
 * @param part an encoded {@link KeyPart}
 */
record StoredPart(int database, byte[] key, byte[] part) {
  private static final int SHOWN_KEY_BYTES = 100;

  Key toKey() {
    return new Key(database, key);
  }

  /** Another part of the same key. */
  StoredPart with(KeyPart other) {
    return new StoredPart(database, key, other.encode());
  }

  /** How messages name a key, with escapes as in redis-cli. */
  static String nameOf(Key key) {
    byte[] bytes = key.bytes();
    StringBuilder text = new StringBuilder("key '");
    for (byte b : Arrays.copyOf(bytes, Math.min(bytes.length, SHOWN_KEY_BYTES))) {
      boolean isPlain = b >= ' ' && b < 0x7f && b != '\\';
      text.append(isPlain ? String.valueOf((char) b) : String.format("\\x%02x", b));
    }
    return text
        + (bytes.length > SHOWN_KEY_BYTES ? "'..." : "'")
        + " of database "
        + key.database();
  }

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
