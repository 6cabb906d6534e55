package io.cartwheel.cluster.version;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A growing array of bytes. Fixed-width numbers are big-endian; a varint is an unsigned LEB128 of
 * at most 63 bits. {@link ByteReader} reads what this writes. For one thread at a time.
 */
public final class ByteWriter {
  static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final int DEFAULT_CAPACITY_BYTES = 128;

  /** Slack behind a large value, so that the short fields after it do not double the buffer. */
  private static final int SLACK_SHARE = 64;

  private byte[] bytes;
  private int size;

  public ByteWriter() {
    this(DEFAULT_CAPACITY_BYTES);
  }

  public ByteWriter(int capacityBytes) {
    this.bytes = new byte[capacityBytes];
  }

  /** Writes the low eight bits. */
  public ByteWriter writeByte(int value) {
    reserve(1);
    bytes[size++] = (byte) value;
    return this;
  }

  /** Writes one byte, 1 or 0. */
  public ByteWriter writeBoolean(boolean value) {
    return writeByte(value ? 1 : 0);
  }

  public ByteWriter writeInt(int value) {
    reserve(Integer.BYTES);
    INTS.set(bytes, size, value);
    size += Integer.BYTES;
    return this;
  }

  public ByteWriter writeLong(long value) {
    reserve(Long.BYTES);
    LONGS.set(bytes, size, value);
    size += Long.BYTES;
    return this;
  }

  /**
   * Writes 1 to 9 bytes.
   *
   * @param value 0 or more
   */
  public ByteWriter writeVarint(long value) {
    return (value & ~0x7fL) == 0 ? writeByte((int) value) : writeLongVarint(value);
  }

  private ByteWriter writeLongVarint(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("varint " + value);
    }
    reserve(sizeOfVarint(value));
    byte[] to = bytes;
    int at = size;
    long rest = value;
    while (rest > 0x7f) {
      to[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    to[at] = (byte) rest;
    size = at + 1;
    return this;
  }

  /** Writes the bytes and nothing else. */
  public ByteWriter writeRaw(byte[] value) {
    return writeRaw(value, 0, value.length);
  }

  public ByteWriter writeRaw(byte[] value, int from, int length) {
    reserve(length);
    System.arraycopy(value, from, bytes, size, length);
    size += length;
    return this;
  }

  ByteWriter writeZeros(int count) {
    reserve(count);
    Arrays.fill(bytes, size, size + count, (byte) 0);
    size += count;
    return this;
  }

  /** Writes the length as a varint, then the bytes. */
  public ByteWriter writeBytes(byte[] value) {
    return writeVarint(value.length).writeRaw(value);
  }

  /** Writes the text's UTF-8 form like {@link #writeBytes}. */
  public ByteWriter writeString(String value) {
    return writeBytes(value.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes the number of items as a varint, then each. */
  public <T> ByteWriter writeList(List<T> items, BiConsumer<ByteWriter, T> item) {
    writeVarint(items.size());
    for (int i = 0; i < items.size(); i++) {
      item.accept(this, items.get(i));
    }
    return this;
  }

  /** How many bytes {@link #writeBytes} writes for so many. */
  public static int sizeOfBytes(int length) {
    return sizeOfVarint(length) + length;
  }

  private static int sizeOfVarint(long value) {
    return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
  }

  /** What has been written, without a copy if it fills the capacity; nothing is written after. */
  public byte[] finish() {
    return size == bytes.length ? bytes : toByteArray();
  }

  /** Bytes written so far. */
  public int size() {
    return size;
  }

  /** A copy of what has been written. */
  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  /**
   * The buffer itself, of which the first {@link #size} bytes count; valid until the next write.
   */
  public byte[] buffer() {
    return bytes;
  }

  /** Forgets what has been written and keeps the buffer. */
  public void clear() {
    size = 0;
  }

  private void reserve(int more) {
    if (more > bytes.length - size) {
      grow(more);
    }
  }

  private void grow(int more) {
    int needed = Math.addExact(size, more);
    // Doubling in long arithmetic: a buffer past 1 GB must not turn negative.
    long doubled = Math.min((long) bytes.length * 2, Integer.MAX_VALUE - 8);
    long padded = Math.min((long) needed + needed / SLACK_SHARE, Integer.MAX_VALUE - 8);
    bytes = Arrays.copyOf(bytes, (int) Math.max(doubled, padded));
  }
}
