package io.cartwheel.resp.transfer;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.resp.rdb.Part;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sums of hashes by which a value is compared between servers. They do not depend on the order in
 * which elements are added, and take constant memory for a value of any size.
 */
public final class ValueDigest {
  /** The ways in which two values can differ. Each has a sum of its own. */
  public enum Aspect {
    /** What the value holds. */
    CONTENT,
    /**
     * Bytes that clients can read, but that servers may choose differently for the same content.
     */
    ENCODING,
    /** When the fields of a hash expire. */
    FIELD_EXPIRY,
    /** The consumer groups of a stream. */
    GROUPS
  }

  private final HashStream64 hash = Hashing.xxh3_64().hashStream();
  private final Map<Aspect, Long> sums = new EnumMap<>(Aspect.class);
  private final long nowMillis;
  private long elements;
  private long valueBytes = -1;

  private @Nullable String defect;

  /**
   * @param nowMillis a server's time, by which fields have expired
   */
  public ValueDigest(long nowMillis) {
    this.nowMillis = nowMillis;
  }

  /** Begins a hash for {@link #add} or {@link #addElement}, and discards the previous one. */
  public HashStream64 newHash() {
    return hash.reset();
  }

  /** As {@link #newHash}, for an element whose position matters. */
  public HashStream64 newPositionHash() {
    return newHash().putLong(elements);
  }

  public void add(Aspect aspect, HashStream64 fact) {
    sums.merge(aspect, fact.getAsLong(), Long::sum);
  }

  public void addElement(HashStream64 element) {
    add(Aspect.CONTENT, element);
    elements++;
  }

  /** Adds the content of a type without elements, and the length that users know it by. */
  public void addValue(byte[] content, long lengthBytes) {
    add(Aspect.CONTENT, newHash().putBytes(content));
    valueBytes = lengthBytes;
  }

  /** Records, in words for users, why the value cannot be compared. */
  public void reject(String why) {
    defect = why;
  }

  public boolean hasExpired(long expiryMillis) {
    return expiryMillis != Part.NO_EXPIRY && expiryMillis <= nowMillis;
  }

  /** Null unless the value was {@linkplain #reject rejected}. */
  public @Nullable String defect() {
    return defect;
  }

  public boolean exists() {
    return !sums.isEmpty();
  }

  public long sum(Aspect aspect) {
    return sums.getOrDefault(aspect, 0L);
  }

  /** The value's length, in words for users. */
  public String size() {
    return valueBytes >= 0 ? valueBytes + " bytes" : elements + " elements";
  }
}
