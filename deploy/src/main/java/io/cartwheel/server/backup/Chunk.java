package io.cartwheel.server.backup;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Names a file of a {@link Repository}.
 *
 * @param format of the backups that use it
 * @param sha256 of the file, in hexadecimal
 * @param bytes of the file
 */
record Chunk(int format, String sha256, int bytes) {
  static final String FOLDER = "chunks";

  private static final Pattern NAME = Pattern.compile(FOLDER + "/[0-9a-f]{1,2}/[0-9a-f]{64}");

  static Chunk of(int format, byte[] file) {
    return new Chunk(format, sha256(file), file.length);
  }

  /** The prune of release 1.0.0 looks only into the folders of one digit. */
  String name() {
    return FOLDER + "/" + sha256.substring(0, format == 1 ? 1 : 2) + "/" + sha256;
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  static String sha256(byte[] bytes) {
    return HexFormat.of().formatHex(newDigest().digest(bytes));
  }

  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JVM has SHA-256", impossible);
    }
  }
}
