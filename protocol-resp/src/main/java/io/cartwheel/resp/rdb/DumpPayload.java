package io.cartwheel.resp.rdb;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * What DUMP answers and RESTORE takes: a body, the version of the format in two bytes, and a {@link
 * Crc64} of both in eight. The body is a type of one byte and a value. Anybody can compute a
 * checksum, so it proves nothing. (Source: {@code createDumpPayload} of Redis.)
 */
public final class DumpPayload {
  public static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

  private DumpPayload() {}

  /** The payload of a value, in the oldest version that can hold it. */
  public static byte[] encode(ValueKind kind, List<? extends Part> parts) {
    return encode(kind, Parts.of(parts));
  }

  /** The same for parts that come from memory, and so cannot fail. */
  public static byte[] encode(ValueKind kind, Parts parts) {
    try (ValueWriter value = new ValueWriter(kind, null)) {
      value.addAll(parts);
      ByteArrayOutputStream body = new ByteArrayOutputStream();
      body.write(value.type().code());
      value.writeTo(body);
      return seal(body.toByteArray(), value.type().writtenVersion());
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
  }

  /** Appends the footer to a body. */
  public static byte[] seal(byte[] body, int version) {
    byte[] payload = Arrays.copyOf(body, body.length + FOOTER_BYTES);
    footerOf(payload).putShort((short) version).putLong(checksumOf(payload));
    return payload;
  }

  /** Whether the footer has a known version and the right checksum. */
  public static boolean isSealed(byte[] payload) {
    return payload.length >= FOOTER_BYTES
        && RdbVersion.isKnown(version(payload))
        && footerOf(payload).position(payload.length - Long.BYTES).getLong() == checksumOf(payload);
  }

  /** The input of a sealed payload's body. */
  public static RdbInput body(byte[] payload, int maxValueBytes) {
    return new RdbInput(payload, payload.length - FOOTER_BYTES, maxValueBytes);
  }

  /** Starts to decode the value of a sealed payload from its {@link #body}. */
  public static ValueReader value(byte[] payload, RdbInput body) throws IOException {
    int code = body.u8();
    RdbType type = RdbType.of(code, version(payload));
    if (type == null) {
      throw new RdbException(0, RdbType.describeUnknown(code, version(payload)));
    }
    return new ValueReader(body, type);
  }

  /**
   * The kind of value that any bytes claim to hold; {@link ValueKind#OTHER} if they make no sense.
   */
  public static ValueKind claimedKind(byte[] payload) {
    try {
      return payload.length > FOOTER_BYTES
          ? value(payload, body(payload, 0)).kind()
          : ValueKind.OTHER;
    } catch (IOException e) {
      return ValueKind.OTHER;
    }
  }

  private static int version(byte[] payload) {
    return Short.toUnsignedInt(footerOf(payload).getShort());
  }

  private static long checksumOf(byte[] payload) {
    return Crc64.update(0, payload, 0, payload.length - Long.BYTES);
  }

  private static ByteBuffer footerOf(byte[] payload) {
    return ByteBuffer.wrap(payload, payload.length - FOOTER_BYTES, FOOTER_BYTES)
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  /** By what factor the string of a module's value can grow when it is decoded. */
  public static int expansionOfModule(long id) {
    ModuleCodec codec = ValueKind.ofModule(id).moduleCodec();
    return codec == null ? 1 : codec.expansion(ModuleData.encodingOf(id));
  }
}
