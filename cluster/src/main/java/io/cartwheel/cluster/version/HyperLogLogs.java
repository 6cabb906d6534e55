package io.cartwheel.cluster.version;

import com.dynatrace.hash4j.hashing.Hashing;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Unites concurrent HyperLogLogs where only the newest value is shown. Like the sum of {@link
 * StringCounters}, the union is formed for every reader, so that no write drops a part of it. Pure.
 *
 * <p>A HyperLogLog is a string: a header, and then registers of 6 bits each (dense), or runs of
 * equal registers (sparse).
 */
public final class HyperLogLogs {
  public static final int REGISTERS = 1 << 14;
  public static final int HEADER_BYTES = 16;
  public static final int REGISTER_BITS = 6;
  public static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / Byte.SIZE;

  /** The byte of the header that is {@link #DENSE} or {@link #SPARSE}. */
  public static final int ENCODING_AT = 4;

  public static final int DENSE = 0;
  public static final int SPARSE = 1;

  private static final byte[] MAGIC = {'H', 'Y', 'L', 'L'};

  private HyperLogLogs() {}

  /** Whether a string has the header of one, and a length that fits it. */
  public static boolean hasHeader(byte[] value) {
    return value.length >= HEADER_BYTES
        && Arrays.equals(value, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
        && (value[ENCODING_AT] == SPARSE
            || (value[ENCODING_AT] == DENSE && value.length == DENSE_BYTES));
  }

  /** The registers of a string that {@link #hasHeader}; null if they are corrupted. */
  public static byte @Nullable [] ranks(byte[] value) {
    return value[ENCODING_AT] == DENSE ? denseRanks(value) : sparseRanks(value);
  }

  private static byte[] denseRanks(byte[] value) {
    byte[] ranks = new byte[REGISTERS];
    // Four registers are three bytes.
    for (int register = 0, at = HEADER_BYTES; register < REGISTERS; register += 4, at += 3) {
      int four = (value[at] & 0xff) | (value[at + 1] & 0xff) << 8 | (value[at + 2] & 0xff) << 16;
      for (int i = 0; i < 4; i++) {
        ranks[register + i] = (byte) ((four >>> (i * REGISTER_BITS)) & 0x3f);
      }
    }
    return ranks;
  }

  /** A run is {@code 00nnnnnn} or {@code 01nnnnnn nnnnnnnn} of rank 0, or {@code 1rrrrrnn}. */
  private static byte @Nullable [] sparseRanks(byte[] value) {
    byte[] ranks = new byte[REGISTERS];
    int register = 0;
    int at = HEADER_BYTES;
    while (at < value.length) {
      byte run = value[at++];
      int further = run & (run < 0 ? 0x03 : 0x3f);
      if (run >= 0x40) {
        if (at == value.length) {
          return null;
        }
        further = further << 8 | (value[at++] & 0xff);
      }
      int end = register + 1 + further;
      if (end > REGISTERS) {
        return null;
      }
      Arrays.fill(ranks, register, end, (byte) (run < 0 ? 1 + (run >>> 2 & 0x1f) : 0));
      register = end;
    }
    return register == REGISTERS ? ranks : null;
  }

  /** The dense string of these registers, with the rest of its header as in another. */
  public static byte[] dense(byte[] header, byte[] ranks) {
    byte[] value = new byte[DENSE_BYTES];
    System.arraycopy(header, 0, value, 0, HEADER_BYTES);
    value[ENCODING_AT] = DENSE;
    for (int register = 0, at = HEADER_BYTES; register < REGISTERS; register += 4, at += 3) {
      int four = 0;
      for (int i = 0; i < 4; i++) {
        four |= ranks[register + i] << (i * REGISTER_BITS);
      }
      for (int i = 0; i < 3; i++) {
        value[at + i] = (byte) (four >>> (i * Byte.SIZE));
      }
    }
    return value;
  }

  /** Marks the estimate in the header as out of date. */
  public static void invalidateEstimate(byte[] value) {
    value[HEADER_BYTES - 1] |= (byte) 0x80;
  }

  /** The newest value of a row, with what concurrent writes have added if it is a HyperLogLog. */
  static Sibling united(Sibling newest, Row row, long nowMillis) {
    if (!isAddedTo(newest)) {
      return newest;
    }
    List<Sibling> parts =
        row.siblings().stream()
            .filter(one -> isAddedTo(one) && one.isLive(nowMillis) && !isReplaced(one, row))
            .toList();
    byte[] union = parts.size() < 2 ? null : unionOf(parts.stream().map(Sibling::value).toList());
    if (union == null) {
      return newest;
    }
    // It is never stored. Its dot is made of all parts, so that who watches it notices every
    // change.
    long actor = 0;
    for (Sibling part : parts) {
      actor = Hashing.xxh3_64().hashLongLongLongToLong(actor, part.actor(), part.counter());
    }
    return new Sibling(
            new Dot(actor, newest.counter()),
            newest.time(),
            newest.expiryMillis(),
            Sibling.STRING,
            Sibling.Form.VALUE,
            union,
            newest.request(),
            true)
        .marked(newest.importMark())
        .derived(newest.derivation());
  }

  private static boolean isAddedTo(Sibling one) {
    return one.readModifyWrite()
        && one.type() == Sibling.STRING
        && one.form() == Sibling.Form.VALUE
        && Arrays.equals(one.blocks().read(0, MAGIC.length), MAGIC)
        && hasHeader(one.value());
  }

  /** By a later delete or other value. */
  private static boolean isReplaced(Sibling part, Row row) {
    return row.siblings().stream()
        .anyMatch(other ->
            !isAddedTo(other)
                && other.form() != Sibling.Form.STRIPPED
                && other.impliedDerivation().valueTime() > part.impliedDerivation().valueTime());
  }

  /** The union of one or more strings; null unless all are intact HyperLogLogs. */
  public static byte @Nullable [] unionOf(List<byte[]> parts) {
    byte[] highest = new byte[REGISTERS];
    for (byte[] part : parts) {
      byte[] ranks = hasHeader(part) ? ranks(part) : null;
      if (ranks == null) {
        return null;
      }
      for (int register = 0; register < REGISTERS; register++) {
        highest[register] = (byte) Math.max(highest[register], ranks[register]);
      }
    }
    byte[] union = dense(parts.get(0), highest);
    invalidateEstimate(union);
    return union;
  }
}
