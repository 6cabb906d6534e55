package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;

/** The dot and the hybrid time under which one write changes a head and its elements. */
record Stamp(StoredRow.Mint mint, long time, RequestId request) {
  /** The head tells who wrote; elements save the bytes. */
  private static final RequestId NO_REQUEST = new RequestId(0, 0);

  Sibling element(byte type, byte[] value) {
    return element(dot(), time, type, value);
  }

  static Sibling element(Dot dot, long time, byte type, byte[] value) {
    return new Sibling(
        dot, time, Sibling.NO_EXPIRY, type, Sibling.Form.VALUE, value, NO_REQUEST, true);
  }

  /** Whether a sibling has nothing but what {@link #element(Dot, long, byte, byte[])} gives it. */
  static boolean isElement(Sibling sibling) {
    return sibling.form() == Sibling.Form.VALUE
        && sibling.expiryMillis() == Sibling.NO_EXPIRY
        && sibling.isOf(NO_REQUEST)
        && sibling.readModifyWrite()
        && sibling.tally() == null
        && sibling.derivation() == null
        && sibling.importMark() == Sibling.NOT_IMPORTED;
  }

  Stamp at(long otherTime) {
    return new Stamp(mint, otherTime, request);
  }

  Sibling head(byte type, byte[] value, long expiryMillis) {
    return new Sibling(dot(), time, expiryMillis, type, Sibling.Form.VALUE, value, request, true);
  }

  Sibling tombstone() {
    return tombstone(Sibling.STRING);
  }

  Sibling tombstone(byte type) {
    return new Sibling(
        dot(), time, Sibling.NO_EXPIRY, type, Sibling.Form.TOMBSTONE, null, request, true);
  }

  Dot dot() {
    return new Dot(mint.actor(), mint.counter());
  }
}
