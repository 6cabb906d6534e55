package io.cartwheel.resp.command.dump;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * What DUMP answers and RESTORE takes: a type of one byte, the value as in Redis's RDB files, the
 * version of that format in two bytes, and a {@link Crc64} of it all in eight.
 *
 * <p>A string is its length and its bytes; or an integer of one, two or four bytes; or two lengths
 * and bytes for {@link Lzf}. Its first byte tells which. Lengths are big-endian, all other numbers
 * little-endian. (Source: {@code rdb.h} and {@code createDumpPayload} of Redis.)
 */
final class Payload {
  /** Of Redis 5. A Redis refuses versions later than its own, and strings are alike in all. */
  private static final short WRITTEN_VERSION = 9;

  /** Of Redis 8.8. */
  private static final int LATEST_VERSION = 14;

  /** Of Valkey 9, which counts on from here. */
  private static final int VALKEY_VERSION = 80;

  private static final byte STRING = 0;
  private static final int LENGTH_14 = 0x40;
  private static final int LENGTH_32 = 0x80;
  private static final int LENGTH_64 = 0x81;
  private static final int INT_8 = 0xc0;
  private static final int INT_16 = 0xc1;
  private static final int INT_32 = 0xc2;
  private static final int COMPRESSED = 0xc3;
  private static final int MAX_HEAD_BYTES = 2 + Integer.BYTES;
  private static final int FOOT_BYTES = Short.BYTES + Long.BYTES;

  private static final Reply BAD_FOOT = Reply.err("DUMP payload version or checksum are wrong");
  private static final Reply BAD_FORMAT = Reply.err("Bad data format");
  private static final Reply NO_STRING = Reply.err("Bad data format: only strings can be restored");

  private Payload() {}

  /** A string, as a Redis with {@code rdbcompression no} writes it. */
  static byte[] encode(byte[] value) {
    ByteBuffer head = ByteBuffer.allocate(MAX_HEAD_BYTES).put(STRING);
    long number = RedisNumbers.parseLong(value).orElse(Long.MAX_VALUE);
    if (number == (int) number) {
      putInteger(head, (int) number);
      return sealed(head.flip(), new byte[0]);
    }
    putLength(head, value.length);
    return sealed(head.flip(), value);
  }

  private static void putInteger(ByteBuffer out, int number) {
    if (number == (byte) number) {
      out.put((byte) INT_8).put((byte) number);
    } else if (number == (short) number) {
      out.put((byte) INT_16).putShort(Short.reverseBytes((short) number));
    } else {
      out.put((byte) INT_32).putInt(Integer.reverseBytes(number));
    }
  }

  private static void putLength(ByteBuffer out, int length) {
    if (length < 1 << 6) {
      out.put((byte) length);
    } else if (length < 1 << 14) {
      out.putShort((short) (LENGTH_14 << 8 | length));
    } else {
      out.put((byte) LENGTH_32).putInt(length);
    }
  }

  private static byte[] sealed(ByteBuffer head, byte[] rest) {
    byte[] payload = new byte[head.remaining() + rest.length + FOOT_BYTES];
    ByteBuffer out = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    out.put(head).put(rest).putShort(WRITTEN_VERSION);
    out.putLong(Crc64.of(payload, out.position()));
    return payload;
  }

  /**
   * The string in a payload. Anybody can compute a checksum, so no length in it is believed.
   *
   * @throws ReplyException if it is damaged, of an unknown version or of another type, or if the
   *     string is longer than {@code maxBytes}
   */
  static byte[] decode(byte[] payload, int maxBytes) throws ReplyException {
    if (!isSealed(payload)) {
      throw new ReplyException(BAD_FOOT);
    }
    ByteBuffer in = ByteBuffer.wrap(payload, 0, payload.length - FOOT_BYTES);
    try {
      if (in.get() != STRING) {
        throw new ReplyException(NO_STRING);
      }
      byte[] value = string(in, maxBytes);
      if (value == null || in.hasRemaining()) {
        throw new ReplyException(BAD_FORMAT);
      }
      return value;
    } catch (BufferUnderflowException e) {
      throw new ReplyException(BAD_FORMAT);
    }
  }

  /**
   * How much memory a payload takes when it is opened, at most, if no more than {@code maxBytes}
   * are let out.
   */
  static int openedBytes(byte[] payload, int maxBytes) {
    ByteBuffer in = ByteBuffer.wrap(payload);
    try {
      if (in.get() != STRING || (in.get() & 0xff) != COMPRESSED) {
        return payload.length;
      }
      long unusedCompressed = length(in.get() & 0xff, in);
      return Math.max(payload.length, atMost(maxBytes, length(in.get() & 0xff, in)));
    } catch (ReplyException | BufferUnderflowException e) {
      return payload.length; // It will be refused unopened.
    }
  }

  private static boolean isSealed(byte[] payload) {
    if (payload.length < FOOT_BYTES) {
      return false;
    }
    ByteBuffer foot =
        ByteBuffer.wrap(payload, payload.length - FOOT_BYTES, FOOT_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);
    int version = Short.toUnsignedInt(foot.getShort());
    return (version <= LATEST_VERSION || version == VALKEY_VERSION)
        && foot.getLong() == Crc64.of(payload, payload.length - Long.BYTES);
  }

  /** Null if its lengths are not true. */
  private static byte @Nullable [] string(ByteBuffer in, int maxBytes) throws ReplyException {
    int first = in.get() & 0xff;
    return switch (first) {
      case INT_8 -> digits(in.get());
      case INT_16 -> digits(Short.reverseBytes(in.getShort()));
      case INT_32 -> digits(Integer.reverseBytes(in.getInt()));
      case COMPRESSED -> expanded(in, maxBytes);
      default -> length(first, in) == in.remaining() ? rest(in, maxBytes) : null;
    };
  }

  private static byte @Nullable [] expanded(ByteBuffer in, int maxBytes) throws ReplyException {
    long compressed = length(in.get() & 0xff, in);
    long expanded = length(in.get() & 0xff, in);
    return compressed == in.remaining() ? Lzf.expand(in, atMost(maxBytes, expanded)) : null;
  }

  private static byte[] rest(ByteBuffer in, int maxBytes) throws ReplyException {
    byte[] rest = new byte[atMost(maxBytes, in.remaining())];
    in.get(rest);
    return rest;
  }

  /** Unsigned. */
  private static long length(int first, ByteBuffer in) throws ReplyException {
    if (first < LENGTH_14) {
      return first;
    } else if (first < LENGTH_32) {
      return (long) (first - LENGTH_14) << 8 | (in.get() & 0xff);
    } else if (first == LENGTH_32) {
      return Integer.toUnsignedLong(in.getInt());
    } else if (first == LENGTH_64) {
      return in.getLong();
    }
    throw new ReplyException(BAD_FORMAT);
  }

  private static int atMost(int maxBytes, long length) throws ReplyException {
    if (Long.compareUnsigned(length, maxBytes) > 0) {
      throw new ReplyException(Arguments.TOO_LARGE);
    }
    return (int) length;
  }

  private static byte[] digits(int number) {
    return Integer.toString(number).getBytes(US_ASCII);
  }
}
