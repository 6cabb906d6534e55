package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.transfer.ValueDigest;
import io.cartwheel.resp.transfer.ValueDigest.Aspect;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A key, reduced to what is compared. The hashes are the sums of a {@link ValueDigest}.
 *
 * @param type as TYPE names it, {@code none}, or {@code unreadable}
 * @param size in words for users: a length, or why the key is unreadable
 */
record Digest(
    String type,
    String size,
    long valueHash,
    long encodingHash,
    long fieldExpiryHash,
    long groupHash,
    long expiryMillis) {
  private static final String NONE = "none";
  private static final String UNREADABLE = "unreadable";
  static final Digest ABSENT = new Digest(NONE, "", 0, 0, 0, 0, Part.NO_EXPIRY);

  /**
   * @param nowMillis a server's time, by which fields have expired
   */
  static Digest of(RdbRecord.Key key, long nowMillis) throws IOException {
    DataType type = DataTypes.of(key.kind());
    ValueDigest value = new ValueDigest(nowMillis);
    try {
      for (Part part = key.value().next(); part != null; part = key.value().next()) {
        Retries.checkCancelled();
        if (part instanceof Part.Unsupported lost) {
          if (type == null || lost.isWholeValue()) {
            return unreadable(lost.what());
          }
        } else if (type != null) {
          type.digest(part, value);
        }
      }
    } catch (IOException e) {
      return unreadable(Transfer.problemOf(key, e).detail());
    }
    String defect = value.defect();
    if (defect != null) {
      return unreadable(defect);
    }
    return !value.exists()
        ? ABSENT
        : new Digest(
            key.kind().text(),
            value.size(),
            value.sum(Aspect.CONTENT),
            value.sum(Aspect.ENCODING),
            value.sum(Aspect.FIELD_EXPIRY),
            value.sum(Aspect.GROUPS),
            key.expiryMillis());
  }

  /** Stands in for a collection that would take too long to read. */
  static Digest ofLength(RdbRecord.Key key, long elements) {
    return new Digest(
        key.kind().text(), elements + " elements", elements, 0, 0, 0, key.expiryMillis());
  }

  boolean exists() {
    return !type.equals(NONE);
  }

  boolean isReadable() {
    return !type.equals(UNREADABLE);
  }

  Digest withoutEncoding() {
    return new Digest(type, size, valueHash, 0, fieldExpiryHash, groupHash, expiryMillis);
  }

  private static Digest unreadable(String why) {
    return new Digest(UNREADABLE, why, 0, 0, 0, 0, Part.NO_EXPIRY);
  }

  /**
   * The first way in which the target's key differs from this one; null if there is none.
   *
   * @param toleranceMillis by which the expiries may differ
   */
  @Nullable String differenceTo(Digest target, long toleranceMillis) {
    if (type.equals(UNREADABLE) || target.type.equals(UNREADABLE)) {
      return UNREADABLE;
    } else if (!type.equals(target.type)) {
      return target.type.equals(NONE) ? "missing" : type.equals(NONE) ? "extra" : "type";
    } else if (valueHash != target.valueHash || encodingHash != target.encodingHash) {
      return "value";
    } else if (fieldExpiryHash != target.fieldExpiryHash) {
      return "field-expiry";
    } else if (groupHash != target.groupHash) {
      return "groups";
    }
    return Math.abs(expiryMillis - target.expiryMillis) > toleranceMillis ? "expiry" : null;
  }

  /** Shows no data, which may be secret. */
  @Override
  public String toString() {
    return type
        + (size.isEmpty() ? "" : ", " + size)
        + (expiryMillis == Part.NO_EXPIRY ? "" : ", expires " + Instant.ofEpochMilli(expiryMillis));
  }
}
