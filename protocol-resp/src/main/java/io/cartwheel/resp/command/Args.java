package io.cartwheel.resp.command;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The words of commands. They may hold any bytes; if they name something, ASCII letters may be in
 * any case.
 */
public final class Args {
  private Args() {}

  /** One char for each byte, so that nothing is lost on the way into an error and back. */
  public static String text(byte[] word) {
    return new String(word, StandardCharsets.ISO_8859_1);
  }

  /** The same, cut after {@code atMostBytes}. */
  public static String text(byte[] word, int atMostBytes) {
    return new String(word, 0, Math.min(word.length, atMostBytes), StandardCharsets.ISO_8859_1);
  }

  /** As Redis's errors quote a word: cut after {@code atMostBytes}, or before a zero byte. */
  public static String quoted(byte[] word, int atMostBytes) {
    String text = text(word, atMostBytes);
    int zero = text.indexOf(0);
    return zero < 0 ? text : text.substring(0, zero);
  }

  /** Whether the word is {@code expected}, in any case. */
  public static boolean is(byte[] word, String expected) {
    return equal(word, expected, 0);
  }

  /** The constant that the word names, in any case, or null. */
  public static <E extends Enum<E>> @Nullable E constant(E[] constants, byte[] word) {
    for (E constant : constants) {
      if (is(word, constant.name())) {
        return constant;
      }
    }
    return null;
  }

  /** Whether the word is the end of {@code expected} from this index, in any case. */
  static boolean equal(byte[] word, String expected, int from) {
    if (word.length != expected.length() - from) {
      return false;
    }
    for (int i = 0; i < word.length; i++) {
      if (lower(word[i]) != lower((byte) expected.charAt(from + i))) {
        return false;
      }
    }
    return true;
  }

  static int lower(byte b) {
    return b >= 'A' && b <= 'Z' ? b + 32 : b;
  }

  /** A number as a word. */
  public static byte[] of(long number) {
    return Long.toString(number).getBytes(StandardCharsets.ISO_8859_1);
  }
}
