package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Count;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An element of a collection, as commands see it. The arrays must not be changed. The value of an
 * expiring element is copied out of its row only when it is asked for.
 */
public final class Element {
  public static final byte[] NO_VALUE = {};

  /**
   * The types of its siblings. An expiry is a part of the value: an element goes by a write, which
   * the index of every replica follows, and never by the mere passing of time.
   */
  private static final byte LASTING = 32;

  private static final byte EXPIRING = 33;

  private final byte[] name;
  private final long expiryMillis;

  /** The value is the rest of these bytes from {@link #valueAt} on. */
  private final byte[] bytes;

  private final int valueAt;

  /** One that does not expire. */
  public Element(byte[] name, byte[] value) {
    this(name, value, Sibling.NO_EXPIRY);
  }

  public Element(byte[] name, byte[] value, long expiryMillis) {
    this(name, value, 0, expiryMillis);
  }

  private Element(byte[] name, byte[] bytes, int valueAt, long expiryMillis) {
    this.name = name;
    this.bytes = bytes;
    this.valueAt = valueAt;
    this.expiryMillis = expiryMillis;
  }

  public byte[] name() {
    return name;
  }

  /** A new copy for each call, if it was stored with an expiry. */
  public byte[] value() {
    return valueAt == 0 ? bytes : Arrays.copyOfRange(bytes, valueAt, bytes.length);
  }

  /** The length of the value. */
  public int valueBytes() {
    return bytes.length - valueAt;
  }

  /** Since 1970, or {@link Sibling#NO_EXPIRY}; only a {@link ElementKind#FIELD} may have one. */
  public long expiryMillis() {
    return expiryMillis;
  }

  /** The same name and value. */
  public Element expiringAt(long millis) {
    return new Element(name, bytes, valueAt, millis);
  }

  /**
   * What its row shows: the latest of its values, whatever was removed beside it, the sum of
   * concurrent counters, or the union of concurrent bit sets; null for none.
   */
  public static @Nullable Element of(ElementKind kind, byte[] name, Row row) {
    Sibling latest = latestOf(row);
    if (latest == null) {
      return null;
    }
    if (row.count() > 1 && kind.isUnited()) {
      return new Element(name, unionOf(row));
    }
    Element element = of(name, latest);
    return row.count() > 1 && row.hasTally()
        ? new Element(name, sumOf(kind, row, latest).value(), element.expiryMillis)
        : element;
  }

  private static byte[] unionOf(Row row) {
    byte[] union = NO_VALUE;
    for (Sibling sibling : row.siblings()) {
      if (sibling.form() == Sibling.Form.VALUE) {
        union = unionOf(union, sibling.value());
      }
    }
    return union;
  }

  /** For a kind that {@link ElementKind#isUnited}: with the bits of another value too. */
  Element unitedWith(Element other) {
    return new Element(name, unionOf(other.value(), value()));
  }

  /** The second bit set itself, if it has all bits of the first. */
  private static byte[] unionOf(byte[] first, byte[] second) {
    int covered = 0;
    while (covered < Math.min(first.length, second.length)
        && (first[covered] & ~second[covered]) == 0) {
      covered++;
    }
    if (covered == first.length) {
      return second;
    }
    byte[] union = Arrays.copyOf(second, Math.max(first.length, second.length));
    for (int i = covered; i < first.length; i++) {
      union[i] |= first[i];
    }
    return union;
  }

  /** The same value, with its tally. */
  static @Nullable Count countOf(ElementKind kind, Row row) {
    Sibling latest = latestOf(row);
    return latest == null ? null : sumOf(kind, row, latest);
  }

  /** An element is never a conflict: a value that cannot be added is passed over. */
  private static Count sumOf(ElementKind kind, Row row, Sibling latest) {
    List<Sibling> values = new ArrayList<>(row.siblings());
    values.removeIf(value -> value.form() != Sibling.Form.VALUE || hadExpired(value, latest));
    values.sort(Count.PRECEDENCE);
    Count sum = count(values.get(0));
    for (Sibling other : values.subList(1, values.size())) {
      sum = Objects.requireNonNullElse(sum.plus(count(other), kind.notation()), sum);
    }
    return sum;
  }

  private static Count count(Sibling value) {
    return Count.of(value, of(NO_VALUE, value).value());
  }

  /** By the time of a later write: what a row shows must not depend on a clock. */
  private static boolean hadExpired(Sibling value, Sibling latest) {
    return value.type() == EXPIRING
        && latest.isLaterThan(value)
        && new ByteReader(value.value()).readLong() <= HybridClock.millisOf(latest.time());
  }

  private static @Nullable Sibling latestOf(Row row) {
    Sibling latest = null;
    for (int i = 0; i < row.count(); i++) {
      Sibling sibling = row.sibling(i);
      if (sibling.form() == Sibling.Form.VALUE && (latest == null || sibling.isLaterThan(latest))) {
        latest = sibling;
      }
    }
    return latest;
  }

  /** What one write has put there. */
  static Element of(byte[] name, Sibling sibling) {
    if (sibling.type() != EXPIRING) {
      return new Element(name, sibling.value());
    }
    byte[] stored = sibling.value();
    return new Element(name, stored, Long.BYTES, new ByteReader(stored).readLong());
  }

  /** The row's concurrent values, for a kind whose elements neither expire nor count. */
  public static Stream<byte[]> valuesOf(Row row) {
    return row.siblings().stream()
        .filter(sibling -> sibling.form() == Sibling.Form.VALUE)
        .map(Sibling::value);
  }

  /** Whether {@link #of(ElementKind, byte[], Row)} finds one. */
  public static boolean isIn(Row row) {
    return row.liveCount(0) > 0;
  }

  /** Whether none of its values expires or counts: then no write needs more than their versions. */
  public static boolean isPlain(Row row) {
    return !mayExpire(row) && !row.hasTally();
  }

  /** Whether any of its values has an expiry. */
  static boolean mayExpire(Row row) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).type() == EXPIRING) {
        return true;
      }
    }
    return false;
  }

  /** What a write stores for a value that does not expire. */
  static Sibling lasting(Dot dot, long time, byte[] value) {
    return Stamp.element(dot, time, LASTING, value);
  }

  /** Whether {@link #lasting} gives this very sibling from its dot, time and value. */
  static boolean isLasting(Sibling sibling) {
    return sibling.type() == LASTING && Stamp.isElement(sibling);
  }

  Sibling toSibling(Stamp stamp) {
    return expiryMillis == Sibling.NO_EXPIRY
        ? stamp.element(LASTING, value())
        : stamp.element(
            EXPIRING,
            ByteBuffer.allocate(Long.BYTES + valueBytes())
                .putLong(expiryMillis)
                .put(bytes, valueAt, valueBytes())
                .array());
  }
}
