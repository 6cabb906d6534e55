package io.cartwheel.server.console;

import java.util.Arrays;
import java.util.Base64;

/**
 * A key or value on its way to the browser, which alone decides how to show it.
 *
 * @param base64 of all bytes, or of the first ones
 * @param length of all bytes
 */
record Bytes(String base64, int length) {
  static Bytes of(byte[] prefix, int length) {
    return new Bytes(Base64.getEncoder().encodeToString(prefix), length);
  }

  static Bytes cut(byte[] whole, int maxBytes) {
    return of(Arrays.copyOf(whole, Math.min(whole.length, maxBytes)), whole.length);
  }

  byte[] prefix() {
    return Base64.getDecoder().decode(base64);
  }

  boolean isWhole() {
    return prefix().length == length;
  }
}
