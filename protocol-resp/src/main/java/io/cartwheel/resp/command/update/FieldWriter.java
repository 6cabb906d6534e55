package io.cartwheel.resp.command.update;

import java.util.Arrays;

/**
 * Writes integers of fixed width, and strings of bytes with their length in front. Hands over its
 * buffer without a copy if its size was foretold: an update may hold a value of many megabytes.
 */
public final class FieldWriter {
  private byte[] buffer;
  private int length;

  FieldWriter(int sizeHintBytes) {
    buffer = new byte[sizeHintBytes];
  }

  public FieldWriter u8(int value) {
    reserve(1);
    buffer[length++] = (byte) value;
    return this;
  }

  public FieldWriter i32(int value) {
    reserve(4);
    for (int shift = 24; shift >= 0; shift -= 8) {
      buffer[length++] = (byte) (value >>> shift);
    }
    return this;
  }

  public FieldWriter i64(long value) {
    return i32((int) (value >>> 32)).i32((int) value);
  }

  public FieldWriter bytes(byte[] value) {
    return i32(value.length).raw(value);
  }

  /** Without their length. */
  FieldWriter raw(byte[] value) {
    reserve(value.length);
    System.arraycopy(value, 0, buffer, length, value.length);
    length += value.length;
    return this;
  }

  public byte[] toBytes() {
    return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
  }

  private void reserve(int more) {
    if (buffer.length - length < more) {
      buffer = Arrays.copyOf(buffer, Math.max(length + more, buffer.length * 2));
    }
  }
}
