package io.cartwheel.server.backup;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Names a file of a {@link Repository}.
 *
 * @param sha256 of the file, in hexadecimal
 * @param bytes of the file
 */
record Chunk(String sha256, long bytes) {
  static Chunk of(byte[] file) {
    return new Chunk(HexFormat.of().formatHex(newDigest().digest(file)), file.length);
  }

  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JVM has SHA-256", impossible);
    }
  }
}
