package io.cartwheel.server.migration.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Names a key of the source in sets and maps.
 *
 * @param name the key's bytes in ISO-8859-1, because arrays have no equality
 */
record KeyName(int database, String name) {
  static KeyName of(int database, byte[] bytes) {
    return new KeyName(database, new String(bytes, ISO_8859_1));
  }

  byte[] bytes() {
    return name.getBytes(ISO_8859_1);
  }
}
