package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.Update.Change;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.Nullable;

/** What the updates of strings have in common. */
public final class StringValue {
  private static final byte[] EMPTY = {};

  private StringValue() {}

  /** The error if the value is no string; null if it is one, or if there is none. */
  public static @Nullable Reply wrongType(@Nullable Sibling currentOrNull) {
    return currentOrNull == null || currentOrNull.type() == Sibling.STRING
        ? null
        : KeyUpdate.WRONG_TYPE;
  }

  /** Stores a string; deletes it if its expiry has already passed. */
  public static Change put(byte[] value, long expiryMillis, long nowMillis) {
    return hasPassed(expiryMillis, nowMillis)
        ? Change.DELETE
        : new Change.Put(value, Sibling.STRING, expiryMillis);
  }

  /** As {@link #put}, for the value that was there plus some amount, perhaps none. */
  static Change increment(byte[] sum, long expiryMillis, long nowMillis) {
    return hasPassed(expiryMillis, nowMillis)
        ? Change.DELETE
        : new Change.Put(sum, Sibling.STRING, expiryMillis, true);
  }

  static boolean hasPassed(long expiryMillis, long nowMillis) {
    return expiryMillis != Sibling.NO_EXPIRY && expiryMillis <= nowMillis;
  }

  /** The bytes of the value, none if there is no value. */
  public static byte[] bytes(@Nullable Sibling currentOrNull) {
    return currentOrNull == null ? EMPTY : currentOrNull.value();
  }

  /** A value that is changed in place keeps its expiry; a new one gets that of new values. */
  public static long keptExpiry(@Nullable Sibling currentOrNull, long newExpiryMillis) {
    return currentOrNull == null ? newExpiryMillis : currentOrNull.expiryMillis();
  }
}
