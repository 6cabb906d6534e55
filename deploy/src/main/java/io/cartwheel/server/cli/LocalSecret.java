package io.cartwheel.server.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The {@code cluster.secret} of {@code cartwheel local}, which further nodes read from a file. */
@NullMarked
final class LocalSecret {
  static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private static final int BYTES = 32;

  private LocalSecret() {}

  static void create(Path directory) throws IOException {
    byte[] secret = new byte[BYTES];
    new SecureRandom().nextBytes(secret);
    if (Files.notExists(fileIn(directory))) {
      Files.writeString(
          Files.createFile(fileIn(directory), OWNER_ONLY), HexFormat.of().formatHex(secret) + "\n");
    }
  }

  /**
   * Empty for the directory of an earlier release, which may have nodes that were added by hand.
   */
  static String read(Path directory) throws IOException {
    return Files.exists(fileIn(directory)) ? Files.readString(fileIn(directory)).strip() : "";
  }

  private static Path fileIn(Path directory) {
    return directory.resolve("secret");
  }
}
