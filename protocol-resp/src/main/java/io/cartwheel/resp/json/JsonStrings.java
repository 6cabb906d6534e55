package io.cartwheel.resp.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.version.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;

/**
 * Canonical strings: UTF-8, in which only quotes, backslashes and control characters are escaped.
 */
public final class JsonStrings {
  private static final String ESCAPED = "\"\\\b\f\n\r\t";
  private static final String ESCAPE_LETTERS = "\"\\bfnrt";
  private static final byte[] CONTROL_PREFIX = {'\\', 'u', '0', '0'};

  private JsonStrings() {}

  /**
   * Decodes UTF-8 into a buffer that has an array.
   *
   * @param what the input is, for the error
   * @throws JsonException if it is malformed
   */
  public static CharBuffer decode(byte[] utf8, String what) {
    ByteBuffer in = ByteBuffer.wrap(utf8);
    CharBuffer out = CharBuffer.allocate(utf8.length);
    CoderResult result = UTF_8.newDecoder().decode(in, out, true);
    if (result.isError()) {
      throw new JsonException(
          "invalid " + what + " at byte " + (in.position() + 1) + ": malformed UTF-8");
    }
    return out.flip();
  }

  /** Whether it has no unpaired surrogate, which an escape can produce and UTF-8 cannot hold. */
  public static boolean isUnicode(String string) {
    for (int i = 0; i < string.length(); i++) {
      if (Character.isSurrogate(string.charAt(i))) {
        return UTF_8.newEncoder().canEncode(string);
      }
    }
    return true;
  }

  /** The canonical text of a string, with its quotes. */
  public static byte[] quote(String string) {
    ByteWriter out = new ByteWriter(string.length() + 2);
    quote(string, out);
    return out.finish();
  }

  static void quote(String string, ByteWriter out) {
    byte[] utf8 = string.getBytes(UTF_8);
    out.writeByte('"');
    int copied = 0;
    for (int i = 0; i < utf8.length; i++) {
      int b = Byte.toUnsignedInt(utf8[i]);
      if (b < ' ' || b == '"' || b == '\\') {
        escape(b, out.writeRaw(utf8, copied, i - copied));
        copied = i + 1;
      }
    }
    out.writeRaw(utf8, copied, utf8.length - copied).writeByte('"');
  }

  private static void escape(int b, ByteWriter out) {
    int known = ESCAPED.indexOf(b);
    if (known >= 0) {
      out.writeByte('\\').writeByte(ESCAPE_LETTERS.charAt(known));
    } else {
      out.writeRaw(CONTROL_PREFIX)
          .writeByte(Character.forDigit(b / 16, 16))
          .writeByte(Character.forDigit(b % 16, 16));
    }
  }

  /** What a backslash and this letter stand for; -1 if they are no escape of two characters. */
  public static int unescape(int letter) {
    int known = ESCAPE_LETTERS.indexOf(letter);
    return known < 0 ? -1 : ESCAPED.charAt(known);
  }

  /** The length of {@link #unquote}. */
  static int unquotedLength(byte[] text, int start, int end) {
    int length = 0;
    for (int at = start + 1; at < end - 1; length++) {
      at += text[at] != '\\' ? 1 : text[at + 1] != 'u' ? 2 : CONTROL_PREFIX.length + 2;
    }
    return length;
  }

  /** The content of the canonical string in a range, which includes the quotes. */
  static byte[] unquote(byte[] text, int start, int end) {
    ByteWriter out = new ByteWriter(end - start - 2);
    int at = start + 1;
    while (at < end - 1) {
      if (text[at] != '\\') {
        out.writeByte(text[at++]);
      } else if (text[at + 1] != 'u') {
        out.writeByte(unescape(text[at + 1]));
        at += 2;
      } else {
        at += CONTROL_PREFIX.length + 2;
        out.writeByte(16 * Character.digit(text[at - 2], 16) + Character.digit(text[at - 1], 16));
      }
    }
    return out.finish();
  }
}
