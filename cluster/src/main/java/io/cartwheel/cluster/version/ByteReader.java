package io.cartwheel.cluster.version;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads what {@link ByteWriter} wrote. Whatever the bytes are, a method returns a value or throws
 * {@link MalformedException}, and allocates no more than the bytes that are really there. After an
 * exception the position is undefined. For one thread at a time.
 */
public final class ByteReader {
  private final byte[] bytes;
  private final int end;
  private int position;

  public ByteReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  /** Reads {@code length} bytes from {@code from}; the array must not change meanwhile. */
  public ByteReader(byte[] bytes, int from, int length) {
    this.bytes = bytes;
    this.position = from;
    this.end = from + length;
  }

  /** Bytes not yet read. */
  public int remaining() {
    return end - position;
  }

  /** A reader of the next {@code length} bytes, which this one passes over. */
  public ByteReader part(int length) {
    need(length);
    position += length;
    return new ByteReader(bytes, position - length, length);
  }

  /** The next byte, 0 to 255. */
  public int readByte() {
    need(1);
    return bytes[position++] & 0xff;
  }

  /** Passes over the next byte if there is one and it has this value; returns whether it had. */
  public boolean skipIf(int value) {
    boolean isThere = remaining() > 0 && (bytes[position] & 0xff) == value;
    position += isThere ? 1 : 0;
    return isThere;
  }

  /** The next byte, which must be 1 or 0. */
  public boolean readBoolean() {
    int value = readByte();
    if (value > 1) {
      throw new MalformedException("a boolean of " + value);
    }
    return value == 1;
  }

  public int readInt() {
    need(Integer.BYTES);
    position += Integer.BYTES;
    return (int) ByteWriter.INTS.get(bytes, position - Integer.BYTES);
  }

  public long readLong() {
    need(Long.BYTES);
    position += Long.BYTES;
    return (long) ByteWriter.LONGS.get(bytes, position - Long.BYTES);
  }

  /**
   * A number, 0 or more. Forms longer than needed are malformed, so each value has one encoding.
   */
  public long readVarint() {
    int first = readByte();
    return first < 0x80 ? first : readLongVarint(first);
  }

  private long readLongVarint(int first) {
    long value = first & 0x7f;
    for (int shift = 7; shift < Long.SIZE - 1; shift += 7) {
      int next = readByte();
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        if (next == 0) {
          throw new MalformedException("a varint with a useless byte");
        }
        return value;
      }
    }
    throw new MalformedException("a varint of more than 63 bits");
  }

  /** A varint that must lie in 0..{@code max}. */
  public int readVarint(int max) {
    long value = readVarint();
    if (value > max) {
      throw new MalformedException(
          "a number of " + value + " where at most " + max + " is allowed");
    }
    return (int) value;
  }

  /**
   * The number of elements that follow. Throws if that many could not fit in the bytes that are
   * left, so a caller may allocate by it.
   *
   * @param leastBytesEach how many bytes the shortest element takes, 1 or more
   */
  public int readCount(int leastBytesEach) {
    long count = readVarint();
    if (count > remaining() / leastBytesEach) {
      throw new MalformedException(count + " elements announced, " + remaining() + " bytes left");
    }
    return (int) count;
  }

  /** The same for a number that {@link ByteWriter#writeInt} wrote. */
  public int readSize() {
    int count = readInt();
    need(count);
    return count;
  }

  /** The next {@code length} bytes. */
  public byte[] readRaw(int length) {
    need(length);
    byte[] value = new byte[length];
    System.arraycopy(bytes, position, value, 0, length);
    position += length;
    return value;
  }

  /** Bytes after their length. */
  public byte[] readBytes() {
    return readRaw(readCount(1));
  }

  /** Reads what {@link ByteWriter#writeList} wrote; each item takes a byte at least. */
  public <T> List<T> readList(Function<ByteReader, T> item) {
    int count = readCount(1);
    if (count <= 1) {
      return count == 0 ? List.of() : List.of(item.apply(this));
    }
    List<T> items = new ArrayList<>();
    for (int left = count; left > 0; left--) {
      items.add(item.apply(this));
    }
    return List.copyOf(items);
  }

  /** The array that is read, for a caller that refers to bytes where they lie. */
  public byte[] array() {
    return bytes;
  }

  /** The index of the next byte in {@link #array}. */
  public int position() {
    return position;
  }

  public void skip(int length) {
    need(length);
    position += length;
  }

  /** Passes over bytes after their length. */
  public void skipBytes() {
    int length = readCount(1);
    position += length;
  }

  /** UTF-8 text after its length. */
  public String readString() {
    int length = readCount(1);
    String text = new String(bytes, position, length, StandardCharsets.UTF_8);
    // That constructor turns malformed bytes into U+FFFD, so only such a text needs a decoder.
    if (text.indexOf('\uFFFD') >= 0) {
      try {
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, position, length));
      } catch (CharacterCodingException e) {
        throw new MalformedException("text that is not UTF-8");
      }
    }
    position += length;
    return text;
  }

  /** Throws if bytes are left. */
  public void expectEnd() {
    if (remaining() != 0) {
      throw new MalformedException(remaining() + " bytes left over");
    }
  }

  private void need(int length) {
    if (length < 0 || length > remaining()) {
      throw new MalformedException(length + " bytes expected, " + remaining() + " left");
    }
  }
}
