package io.cartwheel.resp.command.update;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link FieldWriter} wrote. Every method throws {@link IllegalArgumentException} if the
 * bytes end too early.
 */
public final class FieldReader {
  private final byte[] buffer;
  private final @Nullable Updates decoder;
  private int at;

  FieldReader(byte[] buffer) {
    this(buffer, null);
  }

  /**
   * @param decoder for {@link #update}
   */
  FieldReader(byte[] buffer, @Nullable Updates decoder) {
    this.buffer = buffer;
    this.decoder = decoder;
  }

  /** An update that is a part of this one, written as its bytes. */
  public CommandUpdate update() {
    if (decoder == null) {
      throw new IllegalArgumentException("an update where none can be");
    }
    return decoder.decode(bytes());
  }

  public int u8() {
    need(1);
    return buffer[at++] & 0xff;
  }

  public int i32() {
    need(4);
    int value = 0;
    for (int i = 0; i < 4; i++) {
      value = value << 8 | (buffer[at++] & 0xff);
    }
    return value;
  }

  /** How many fields follow; no more than there are bytes. */
  public int count() {
    int count = i32();
    need(count);
    return count;
  }

  public long i64() {
    return (long) i32() << 32 | Integer.toUnsignedLong(i32());
  }

  public byte[] bytes() {
    return raw(i32());
  }

  /** So many bytes, without a length in front. */
  byte[] raw(int size) {
    need(size);
    at += size;
    return Arrays.copyOfRange(buffer, at - size, at);
  }

  /** Checks that nothing is left. */
  void end() {
    if (at != buffer.length) {
      throw new IllegalArgumentException((buffer.length - at) + " bytes too many");
    }
  }

  private void need(int sizeBytes) {
    if (sizeBytes < 0 || buffer.length - at < sizeBytes) {
      throw new IllegalArgumentException(buffer.length + " bytes are too few");
    }
  }
}
