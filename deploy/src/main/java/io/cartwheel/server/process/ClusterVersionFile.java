package io.cartwheel.server.process;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code CLUSTER_VERSION}, a copy of the version that the engine holds. Opening an engine
 * changes its files, so a build checks this one first.
 */
public final class ClusterVersionFile {
  private static final Logger log = LoggerFactory.getLogger(ClusterVersionFile.class);
  private static final String NAME = "CLUSTER_VERSION";

  /** Later releases may add lines. */
  private static final Pattern LINES =
      Pattern.compile("active=([1-9]\\d{0,8})\nrequired=([1-9]\\d{0,8})\n.*", Pattern.DOTALL);

  private ClusterVersionFile() {}

  /**
   * Changes nothing.
   *
   * @throws UserError if this build does not support the directory's cluster version
   */
  public static void check(Path directory) {
    try {
      StoredVersion stored = read(directory);
      String refusal = stored == null ? null : stored.refusal(DataFormat.SUPPORTED);
      if (refusal != null) {
        throw new UserError(UserError.OTHER, refusal);
      }
    } catch (IOException e) {
      throw new UserError(
          UserError.OTHER,
          "cannot read %s: %s; delete the file, and the node writes it anew"
              .formatted(directory.resolve(NAME), e.getMessage()));
    }
  }

  static boolean exists(Path directory) {
    return Files.exists(directory.resolve(NAME));
  }

  /** Returns whether the version is on the disk. */
  public static boolean tryWrite(Path directory, StoredVersion version) {
    try {
      // An engine from a plugin need not have created the directory.
      Files.createDirectories(directory);
      if (!version.equals(read(directory))) {
        write(directory, version);
      }
      return true;
    } catch (IOException e) {
      log.warn("cannot write {}: {}", directory.resolve(NAME), e.toString());
      return false;
    }
  }

  /** Gives a checkpoint the file; after its data, so that the file is not behind the data. */
  public static void copy(Path directory, Path checkpoint) throws IOException {
    StoredVersion version = read(directory);
    if (version != null) {
      write(checkpoint, version);
    }
  }

  private static void write(Path directory, StoredVersion version) throws IOException {
    DataDirectory.replace(
        directory, NAME, "active=" + version.active() + "\nrequired=" + version.required() + "\n");
  }

  private static @Nullable StoredVersion read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return null;
    }
    Matcher lines = LINES.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
    if (!lines.matches() || Integer.parseInt(lines.group(2)) < Integer.parseInt(lines.group(1))) {
      throw new IOException("it is damaged");
    }
    return new StoredVersion(Integer.parseInt(lines.group(1)), Integer.parseInt(lines.group(2)));
  }
}
