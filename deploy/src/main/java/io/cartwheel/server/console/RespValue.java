package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;

/**
 * A RESP2 reply: an array, or anything else as a string. A null is an empty string.
 *
 * @param prefix the first bytes of the string
 * @param length of the whole string
 * @param items of the array
 */
record RespValue(byte[] prefix, int length, List<RespValue> items) {
  String text() {
    return new String(prefix, ISO_8859_1);
  }

  long number() {
    return Long.parseLong(text());
  }

  boolean isWhole() {
    return prefix.length == length;
  }

  RespValue item(int index) {
    return items.get(index);
  }

  Bytes bytes() {
    return Bytes.of(prefix, length);
  }
}
