package io.cartwheel.server.migration.live;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.resp.bloom.Layer;
import io.cartwheel.resp.command.type.CollectionType;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.type.ValueType;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A key, reduced to what is compared. The hashes do not depend on the encoding, nor on the order of
 * unordered elements, and take constant memory for a key of any size.
 *
 * @param type as TYPE names it, {@code none}, or {@code unreadable}
 * @param size in words for users: a length, or why the key is unreadable
 */
record Digest(
    String type,
    String size,
    long valueHash,
    long fieldExpiryHash,
    long groupHash,
    long expiryMillis) {
  private static final String NONE = "none";
  private static final String UNREADABLE = "unreadable";
  static final Digest ABSENT = new Digest(NONE, "", 0, 0, 0, Part.NO_EXPIRY);

  /**
   * @param nowMillis a server's time, by which fields have expired
   */
  static Digest of(RdbRecord.Key key, long nowMillis) throws IOException {
    Sums sums = new Sums(key.kind(), nowMillis);
    try {
      for (Part part = key.value().next(); part != null; part = key.value().next()) {
        Retries.checkCancelled();
        sums.add(part);
      }
    } catch (IOException e) {
      return new Digest(UNREADABLE, Transfer.problemOf(key, e).detail(), 0, 0, 0, Part.NO_EXPIRY);
    }
    return !sums.exists
        ? ABSENT
        : new Digest(
            key.kind().text(),
            sums.size(),
            sums.value,
            sums.fieldExpiries,
            sums.groups,
            key.expiryMillis());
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
    } else if (valueHash != target.valueHash) {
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

  /** Adds up one hash for each element. In a list or a stream, that includes its position. */
  private static final class Sums {
    /** Null for a type that Cartwheel lacks. */
    private final @Nullable DataType type;

    private final long nowMillis;
    private final HashStream64 hash = Hashing.xxh3_64().hashStream();
    private long count;
    private long bytes = -1;
    private boolean exists;
    private long value;
    private long fieldExpiries;
    private long groups;

    Sums(ValueKind kind, long nowMillis) {
      this.nowMillis = nowMillis;
      this.type = DataTypes.of(kind);
    }

    void add(Part part) throws SkippedKeyException {
      hash.reset();
      if (part instanceof Part.Text text && type instanceof ValueType single) {
        addValue(single, text.bytes());
      } else if (part instanceof Part.Text text && type instanceof CollectionType collection) {
        long position = collection.identity() == CollectionType.Identity.POSITION ? count : 0;
        addElement(hash.putLong(position).putBytes(text.bytes()));
      } else if (part instanceof Part.Scored scored) {
        // Adding 0 turns -0 into 0, as some of Redis's encodings do.
        addElement(hash.putDouble(scored.score() + 0.0).putBytes(scored.member()));
      } else if (part instanceof Part.Field field) {
        addField(field);
      } else if (part instanceof Part.Entries node) {
        for (Part.StreamEntry entry : node.entries()) {
          hash.reset().putString(entry.id().toString());
          entry.fields().forEach(hash::putByteArray);
          addElement(hash);
        }
      } else if (part instanceof Part.StreamTotals totals) {
        value += hash.putString(totals.lastId().toString()).getAsLong();
        exists = true;
      } else if (part instanceof Part.Unsupported lost && (type == null || lost.isWholeValue())) {
        throw new SkippedKeyException(Problem.Reason.UNSUPPORTED_TYPE, lost.what());
      } else if (part instanceof Part.LayerStart start) {
        Layer layer = start.layer();
        addElement(hash.putLong(count).putLong(layer.capacity()).putInt(layer.probes()));
      } else if (part instanceof Part.LayerBytes piece) {
        addElement(hash.putLong(count).putBytes(piece.bytes()));
      } else if (part instanceof Part.LayerEnd end) {
        addElement(hash.putLong(count).putLong(end.items()));
      } else {
        addGroupState(part);
      }
    }

    private void addValue(ValueType single, byte[] text) throws SkippedKeyException {
      byte[] digested = single.digestedForm(text);
      if (digested == null) {
        throw new SkippedKeyException(
            Problem.Reason.REFUSED, "a " + single.noun() + " that Cartwheel cannot store");
      }
      bytes = digested.length;
      addElement(hash.putBytes(digested));
    }

    private void addElement(HashStream64 element) {
      value += element.getAsLong();
      count++;
      exists = true;
    }

    /** A dump can hold fields that have expired and are not removed yet. */
    private void addField(Part.Field field) {
      long millis = field.expiryMillis();
      if (millis == Part.NO_EXPIRY || millis > nowMillis) {
        addElement(hash.putByteArray(field.name()).putBytes(field.value()));
        fieldExpiries += hash.reset().putLong(millis).putBytes(field.name()).getAsLong();
      }
    }

    /**
     * Leaves out what Redis does not replicate: idle times, the deliveries that re-reading adds,
     * and consumers that have received nothing.
     */
    private void addGroupState(Part part) {
      if (part instanceof Part.Group group) {
        groups += hash.putByteArray(group.name()).putString(group.lastId().toString()).getAsLong();

      } else if (part instanceof Part.Pending one) {
        hash.putByteArray(one.group()).putByteArray(one.consumer());
        groups += hash.putString(one.id().toString()).getAsLong();
      }
    }

    String size() {
      return bytes >= 0 ? bytes + " bytes" : count + " elements";
    }
  }
}
