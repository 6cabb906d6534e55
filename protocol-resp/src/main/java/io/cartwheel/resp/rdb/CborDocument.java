package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Turns a document in CBOR (RFC 8949) into JSON text, which is not yet canonical. It reads the
 * items that JSON has, and the typed arrays of RFC 8746. A general decoder would leave those arrays
 * to its caller, and they are half of the work.
 */
final class CborDocument {
  /** The text is at most so many times as long: a float of two bytes prints up to 24. */
  static final int MAX_EXPANSION = 12;

  /** Bounds the stack. It is more than a document may have, so that limit is checked later. */
  private static final int MAX_DEPTH = 256;

  // The major types, in the top three bits of an item's first byte.
  private static final int UNSIGNED = 0;
  private static final int NEGATIVE = 1;
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;

  // The other five bits.
  private static final int FALSE = 20;
  private static final int TRUE = 21;
  private static final int NULL = 22;
  private static final int ONE_BYTE = 24;
  private static final int EIGHT_BYTES = 27;
  private static final int INDEFINITE = 31;

  private static final int BREAK = 0xff;

  // The tags of typed arrays, and their bits. The lowest two give the width.
  private static final int FIRST_TYPED_ARRAY = 64;
  private static final int LAST_TYPED_ARRAY = 86;
  private static final int FLOAT_BIT = 16;
  private static final int SIGNED_BIT = 8;
  private static final int LITTLE_ENDIAN_BIT = 4;

  /** Redis's own tag, for little-endian bfloat16. */
  private static final int BFLOAT16_ARRAY = 65_536;

  private final ByteBuffer in;
  private final int maxBytes;

  /** One character for each byte of UTF-8. */
  private final StringBuilder out = new StringBuilder();

  private CborDocument(byte[] cbor, int maxBytes) {
    this.in = ByteBuffer.wrap(cbor);
    this.maxBytes = maxBytes;
  }

  /**
   * @throws RdbException if it is malformed, or has an item that JSON lacks
   */
  static byte[] toJson(byte[] cbor, int maxBytes) throws RdbException, TooLargeException {
    CborDocument document = new CborDocument(cbor, maxBytes);
    try {
      document.copyItem(0);
    } catch (BufferUnderflowException e) {
      throw document.invalid("an incomplete item");
    }
    if (document.in.hasRemaining()) {
      throw document.invalid("trailing bytes");
    }
    return document.out.toString().getBytes(ISO_8859_1);
  }

  private void copyItem(int depth) throws RdbException, TooLargeException {
    int head = Byte.toUnsignedInt(in.get());
    int info = head & 31;
    switch (head >> 5) {
      case UNSIGNED -> out.append(Long.toUnsignedString(argument(info)));
      case NEGATIVE -> out.append(new BigInteger(Long.toUnsignedString(argument(info))).not());
      case BYTES -> throw invalid("a byte string");
      case TEXT -> copyText(length(info));
      case ARRAY -> copyContainer(false, info, depth);
      case MAP -> copyContainer(true, info, depth);
      case TAG -> copyTypedArray(argument(info));
      default -> copySimple(info);
    }
    requireRoom();
  }

  private void copyContainer(boolean isMap, int info, int depth)
      throws RdbException, TooLargeException {
    if (depth == MAX_DEPTH) {
      throw invalid("too many levels");
    }
    int count = info == INDEFINITE ? -1 : length(info);
    out.append(isMap ? '{' : '[');
    for (int i = 0; count < 0 ? !acceptBreak() : i < count; i++) {
      out.append(i > 0 ? "," : "");
      if (isMap) {
        copyText(lengthOfNext(TEXT, "a name that is no text"));
        out.append(':');
      }
      copyItem(depth + 1);
    }
    out.append(isMap ? '}' : ']');
  }

  private boolean acceptBreak() {
    boolean isBreak = in.hasRemaining() && Byte.toUnsignedInt(in.get(in.position())) == BREAK;
    in.position(in.position() + (isBreak ? 1 : 0));
    return isBreak;
  }

  private void copyText(int length) throws TooLargeException {
    out.append('"');
    for (int i = 0; i < length; i++) {
      char c = (char) Byte.toUnsignedInt(in.get());
      if (c < ' ') {
        out.append(c < 16 ? "\\u000" : "\\u00").append(Integer.toHexString(c));
      } else {
        out.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
      requireRoom();
    }
    out.append('"');
  }

  private void copySimple(int info) throws RdbException {
    switch (info) {
      case FALSE -> out.append("false");
      case TRUE -> out.append("true");
      case NULL -> out.append("null");
      default -> {
        if (info <= ONE_BYTE) {
          throw invalid("the simple value " + info);
        }
        // Widened exactly, because an encoder narrows a double whenever that loses nothing.
        out.append(finite(FloatFormat.ofWidth(1 << (info - ONE_BYTE)), argument(info)));
      }
    }
  }

  private void copyTypedArray(long tag) throws RdbException, TooLargeException {
    boolean isBfloat = tag == BFLOAT16_ARRAY;
    boolean isFloat = (tag & FLOAT_BIT) != 0;
    int width = isBfloat ? 2 : (isFloat ? 2 : 1) << (int) (tag & 3);
    if (!isBfloat && (tag < FIRST_TYPED_ARRAY || tag > LAST_TYPED_ARRAY || width > Long.BYTES)) {
      throw invalid("the tag " + Long.toUnsignedString(tag));
    }
    int length = lengthOfNext(BYTES, "a typed array without bytes");
    if (length % width != 0) {
      throw invalid("a typed array with a partial element");
    }
    int unusedBits = Long.SIZE - Byte.SIZE * width;
    out.append('[');
    for (int at = 0; at < length; at += width) {
      out.append(at > 0 ? "," : "");
      long bits = bigEndian(width);
      if (isBfloat || (tag & LITTLE_ENDIAN_BIT) != 0) {
        bits = Long.reverseBytes(bits) >>> unusedBits;
      }
      if (isBfloat || isFloat) {
        // Redis has rounded what the client wrote, and prints it at the array's own precision.
        FloatFormat format = isBfloat ? FloatFormat.BFLOAT16 : FloatFormat.ofWidth(width);
        out.append(format.shortest(finite(format, bits)));
      } else if ((tag & SIGNED_BIT) != 0) {
        out.append((bits << unusedBits) >> unusedBits);
      } else {
        out.append(Long.toUnsignedString(bits));
      }
      requireRoom();
    }
    out.append(']');
  }

  private double finite(FloatFormat format, long bits) throws RdbException {
    double value = format.valueOf(bits);
    if (!Double.isFinite(value)) {
      throw invalid("a number that is not finite");
    }
    return value;
  }

  private int lengthOfNext(int majorType, String otherwise) throws RdbException {
    int head = Byte.toUnsignedInt(in.get());
    if (head >> 5 != majorType) {
      throw invalid(otherwise);
    }
    return length(head & 31);
  }

  private int length(int info) throws RdbException {
    long length = argument(info);
    if (length < 0 || length > in.remaining()) {
      throw invalid("an impossible length");
    }
    return (int) length;
  }

  private long argument(int info) throws RdbException {
    if (info > EIGHT_BYTES) {
      throw invalid("an item without a length");
    }
    return info < ONE_BYTE ? info : bigEndian(1 << (info - ONE_BYTE));
  }

  private long bigEndian(int width) {
    long bits = 0;
    for (int i = 0; i < width; i++) {
      bits = (bits << Byte.SIZE) | Byte.toUnsignedInt(in.get());
    }
    return bits;
  }

  private void requireRoom() throws TooLargeException {
    if (out.length() > maxBytes) {
      throw new TooLargeException(out.length(), maxBytes);
    }
  }

  private RdbException invalid(String what) {
    return new RdbException(in.position(), what);
  }
}
