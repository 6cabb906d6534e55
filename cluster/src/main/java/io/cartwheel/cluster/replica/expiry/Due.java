package io.cartwheel.cluster.replica.expiry;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;

/** An entry of the {@link ExpiryIndex}: a key, and the time from which it is to be visited. */
public record Due(Key key, long atMillis) {
  /** About how many bytes an entry for this key takes in a record. */
  static long sizeBytes(Key key) {
    return Long.BYTES + 2L + key.bytes().length;
  }

  void write(ByteWriter out) {
    out.writeLong(atMillis).writeVarint(key.database()).writeBytes(key.bytes());
  }

  static Due read(ByteReader in) {
    long atMillis = in.readLong();
    return new Due(new Key(in.readVarint(Database.SYSTEM), in.readBytes()), atMillis);
  }
}
