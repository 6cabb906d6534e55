package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the primitives of the format from an array or a stream, and tracks the offset and the
 * checksum. Each method throws {@link RdbException} if the bytes are not what it reads.
 *
 * <p>A string is its length and its bytes; or an integer of one, two or four bytes; or two lengths
 * and bytes for {@link Lzf}. Its first byte tells which. Lengths are big-endian, all other numbers
 * little-endian. (Source: {@code rdb.h} of Redis.)
 *
 * <p>A string over the size limit does not throw at once, because the caller has to walk on to the
 * end of its key. Instead the input starts {@linkplain #isSkipping skipping}: that string and all
 * later ones are passed over and returned empty, until {@link #endValue} throws.
 */
public final class RdbInput {
  static final int LENGTH_14 = 0x40;
  static final int LENGTH_32 = 0x80;
  static final int LENGTH_64 = 0x81;
  static final int INT_8 = 0xc0;
  static final int INT_16 = 0xc1;
  static final int INT_32 = 0xc2;
  static final int COMPRESSED = 0xc3;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final byte[] EMPTY = {};

  /** A packed sequence may be so much longer than the longest value in it. */
  static final int PACKING_BYTES = 256 << 10;

  /** Each entry of a packed sequence becomes an object, many times its size. */
  private static final int MAX_PACKED_ENTRIES = 1 << 20;

  /** Decodes a listpack, a ziplist or an intset. */
  @FunctionalInterface
  interface Packing {
    List<byte[]> decode(byte[] packed) throws IOException;
  }

  private final @Nullable InputStream source;
  private final byte[] buffer;
  private final int maxValueBytes;
  private int position;
  private int limit;

  /** The offset of the buffer's first byte, and the checksum of all bytes before it. */
  private long bufferOffset;

  private long checksum;
  private long maxExpandedBytes = Long.MAX_VALUE;
  private long expandedBytes;
  private boolean isSkipping;
  private @Nullable TooLargeException refusal;

  /** Reads the first {@code length} bytes. */
  public RdbInput(byte[] bytes, int length, int maxValueBytes) {
    this.source = null;
    this.buffer = bytes;
    this.limit = length;
    this.maxValueBytes = maxValueBytes;
  }

  /** Reads ahead, so the stream's position says nothing; see {@link #offset}. */
  RdbInput(InputStream source, int maxValueBytes) {
    this.source = source;
    this.buffer = new byte[BUFFER_BYTES];
    this.maxValueBytes = maxValueBytes;
  }

  RdbInput(byte[] bytes) {
    this(bytes, bytes.length, bytes.length);
  }

  /** Bounds the work that a short input can cause: all its compressed strings count together. */
  public RdbInput expandingAtMost(long bytes) {
    maxExpandedBytes = bytes;
    return this;
  }

  /** How many bytes have been read. */
  public long offset() {
    return bufferOffset + position;
  }

  /** Of the bytes that have been read. */
  long checksum() {
    return Crc64.update(checksum, buffer, 0, position);
  }

  /** How many bytes of an array are left. */
  public int remaining() {
    return limit - position;
  }

  /** Throws, with the current offset, unless the condition holds. */
  void require(boolean condition, String otherwise) throws RdbException {
    if (!condition) {
      throw new RdbException(offset(), otherwise);
    }
  }

  /** Makes at least one byte available. */
  private void fill() throws IOException {
    if (position == limit && source != null) {
      checksum = checksum();
      bufferOffset += limit;
      position = 0;
      limit = Math.max(0, source.read(buffer));
    }
    require(position < limit, "unexpected end");
  }

  public int u8() throws IOException {
    fill();
    return buffer[position++] & 0xff;
  }

  /** A signed number of one to eight bytes; of eight are times and the bits of doubles. */
  long signed(int bytes) throws IOException {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value = value >>> Byte.SIZE | (long) u8() << (Long.SIZE - Byte.SIZE);
    }
    return value >> (Long.SIZE - Byte.SIZE * bytes);
  }

  /** So many bytes as they are. For a stream, the caller has bounded the length. */
  byte[] raw(long length) throws IOException {
    requireAvailable(length);
    byte[] bytes = new byte[(int) length];
    for (int done = 0; done < bytes.length; ) {
      fill();
      int count = Math.min(remaining(), bytes.length - done);
      System.arraycopy(buffer, position, bytes, done, count);
      position += count;
      done += count;
    }
    return bytes;
  }

  void skip(long length) throws IOException {
    requireAvailable(length);
    for (long left = length; left > 0; ) {
      fill();
      int count = (int) Math.min(remaining(), left);
      position += count;
      left -= count;
    }
  }

  void requireAvailable(long length) throws RdbException {
    require(length >= 0 && (source != null || length <= remaining()), "an impossible length");
  }

  /** An unsigned number, written as lengths are. */
  public long length() throws IOException {
    return lengthFrom(u8());
  }

  /** The same, if its first byte has been read. */
  long lengthFrom(int first) throws IOException {
    if (first < LENGTH_14) {
      return first;
    } else if (first < LENGTH_32) {
      return (long) (first - LENGTH_14) << Byte.SIZE | u8();
    } else if (first == LENGTH_32) {
      return Integer.toUnsignedLong(Integer.reverseBytes((int) signed(Integer.BYTES)));
    }
    require(first == LENGTH_64, "an unknown encoding of a length");
    return Long.reverseBytes(signed(Long.BYTES));
  }

  /** How many things follow, each of at least one byte. */
  long count() throws IOException {
    long count = length();
    requireAvailable(count);
    return count;
  }

  public byte[] string() throws IOException {
    return stringUpTo(maxValueBytes);
  }

  /** Passes over a string of any length. */
  void skipString() throws IOException {
    boolean wasSkipping = isSkipping;
    isSkipping = true;
    string();
    isSkipping = wasSkipping;
  }

  /** The entries of a string that holds a packed sequence; none while skipping. */
  List<byte[]> packed(Packing packing) throws IOException {
    long start = offset();
    byte[] bytes =
        stringUpTo((int) Math.min(Integer.MAX_VALUE, (long) maxValueBytes + PACKING_BYTES));
    try {
      List<byte[]> entries = isSkipping ? List.of() : packing.decode(bytes);
      for (byte[] entry : entries) {
        refuseIfOver(maxValueBytes, entry.length);
      }
      return isSkipping ? List.of() : entries;
    } catch (RdbException inner) {
      throw new RdbException(start, "a damaged packed sequence (" + inner.reason() + ")");
    } catch (TooLargeException tooMany) {
      refuse(tooMany);
      return List.of();
    }
  }

  /** Throws if a packed sequence may not have so many entries. */
  static void requireFewEntries(int count) throws TooLargeException {
    if (count > MAX_PACKED_ENTRIES) {
      throw new TooLargeException(
          "a packed sequence may hold up to " + MAX_PACKED_ENTRIES + " entries");
    }
  }

  /**
   * How long the next string claims to be if it is compressed and within the limit, else 0. Nothing
   * can be read after it.
   */
  public int claimedExpansion() throws IOException {
    if (u8() != COMPRESSED) {
      return 0;
    }
    long unusedCompressed = length();
    long claimed = length();
    return Long.compareUnsigned(claimed, maxValueBytes) > 0 ? 0 : (int) claimed;
  }

  private byte[] stringUpTo(int maxBytes) throws IOException {
    int first = u8();
    if (first >= INT_8 && first <= INT_32) {
      return digits(signed(1 << (first - INT_8)));
    }
    boolean isCompressed = first == COMPRESSED;
    long stored = isCompressed ? length() : lengthFrom(first);
    long length = isCompressed ? length() : stored;
    refuseIfOver(maxBytes, length);
    if (isCompressed) {
      onExpanding(length);
    }
    if (isSkipping) {
      skip(stored);
      return EMPTY;
    }
    return isCompressed ? expand(stored, (int) length) : raw(length);
  }

  /** Counts a compressed string against {@link #expandingAtMost}. */
  void onExpanding(long length) {
    expandedBytes += isSkipping ? 0 : length;
    if (expandedBytes > maxExpandedBytes) {
      refuse(new TooLargeException("a payload may expand to " + maxExpandedBytes + " bytes"));
    }
  }

  private byte[] expand(long stored, int length) throws IOException {
    long start = offset();
    // At worst each byte takes two.
    require(stored <= Math.min(Integer.MAX_VALUE, 2L * length), "an impossible length");
    byte[] bytes = Lzf.expand(raw(stored), length);
    if (bytes == null) {
      throw new RdbException(start, "a damaged compressed string");
    }
    return bytes;
  }

  private void refuseIfOver(int maxBytes, long length) {
    if (Long.compareUnsigned(length, maxBytes) > 0) {
      refuse(new TooLargeException(length, maxValueBytes));
    }
  }

  /** Skips the rest of the current value, and has {@link #endValue} throw. */
  void refuse(TooLargeException reason) {
    refusal = isSkipping ? refusal : reason;
    isSkipping = true;
  }

  /** Skips the rest of the current value, because nobody wants it. */
  void startSkipping() {
    isSkipping = true;
  }

  int maxValueBytes() {
    return maxValueBytes;
  }

  boolean isSkipping() {
    return isSkipping;
  }

  /** Ends skipping, and throws if a limit was the reason for it. */
  public void endValue() throws TooLargeException {
    TooLargeException reason = refusal;
    refusal = null;
    isSkipping = false;
    if (reason != null) {
      throw reason;
    }
  }

  static byte[] digits(long number) {
    return Long.toString(number).getBytes(ISO_8859_1);
  }
}
