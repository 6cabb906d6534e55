package io.cartwheel.resp.rdb;

import io.cartwheel.resp.protocol.RedisNumbers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Writes what {@link RdbInput} reads, as a Redis with {@code rdbcompression no} does. */
public final class RdbOutput {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  public RdbOutput u8(int value) {
    out.write(value);
    return this;
  }

  /** The lowest bytes of a number. */
  public RdbOutput signed(long value, int bytes) {
    for (int i = 0; i < bytes; i++) {
      out.write((int) (value >> (Byte.SIZE * i)));
    }
    return this;
  }

  public RdbOutput raw(byte[] bytes) {
    out.writeBytes(bytes);
    return this;
  }

  /** Any unsigned number. */
  public RdbOutput length(long length) {
    if (length >>> 6 == 0) {
      return u8((int) length);
    } else if (length >>> 14 == 0) {
      return u8(RdbInput.LENGTH_14 | (int) length >> Byte.SIZE).u8((int) length);
    } else if (length >>> Integer.SIZE == 0) {
      return u8(RdbInput.LENGTH_32).signed(Integer.reverseBytes((int) length), Integer.BYTES);
    }
    return u8(RdbInput.LENGTH_64).signed(Long.reverseBytes(length), Long.BYTES);
  }

  public RdbOutput string(byte[] value) {
    long number = RedisNumbers.parseLong(value).orElse(Long.MAX_VALUE);
    if (number == (byte) number) {
      return u8(RdbInput.INT_8).signed(number, Byte.BYTES);
    } else if (number == (short) number) {
      return u8(RdbInput.INT_16).signed(number, Short.BYTES);
    } else if (number == (int) number) {
      return u8(RdbInput.INT_32).signed(number, Integer.BYTES);
    }
    return length(value.length).raw(value);
  }

  public int sizeBytes() {
    return out.size();
  }

  public byte[] toBytes() {
    return out.toByteArray();
  }

  /** Moves what has been written to a stream. */
  void drainTo(OutputStream stream) throws IOException {
    out.writeTo(stream);
    out.reset();
  }
}
