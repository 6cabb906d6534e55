package io.cartwheel.server.process;

import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The file {@code CHECKPOINT}, which tells a copy of a data directory from the original, and holds
 * the time of the copy. An operator may create an empty one in a snapshot of a disk.
 */
final class CheckpointMark {
  private static final String NAME = "CHECKPOINT";

  private CheckpointMark() {}

  static void write(Path directory, long checkpointMillis) throws IOException {
    DataDirectory.replace(directory, NAME, Instant.ofEpochMilli(checkpointMillis) + "\n");
  }

  /**
   * When the directory was copied; empty if it is no copy. Call it before the engine is opened:
   * that changes the times of the files, and what tells an unmarked checkpoint of an earlier
   * release.
   *
   * @throws UserError if the mark cannot be read or completed
   */
  static OptionalLong find(Path directory) {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file) && !DataDirectory.isUnopenedCopy(directory)) {
      return OptionalLong.empty();
    }
    try {
      if (!Files.exists(file) || Files.size(file) == 0) {
        write(directory, lastChangeMillis(directory));
      }
      String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
      return OptionalLong.of(Instant.parse(text).toEpochMilli());
    } catch (DateTimeParseException | ArithmeticException e) {
      throw new UserError(
          UserError.OTHER,
          file + " must be empty, or hold the time of the copy, such as 2030-01-31T12:00:00Z");
    } catch (IOException e) {
      throw new UserError(UserError.OTHER, file + " cannot be used: " + e);
    }
  }

  /** The node has recorded the mark, so the directory is its own from now on. */
  static void remove(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(NAME));
  }

  private static long lastChangeMillis(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory.toRealPath())) {
      return files
          .filter(file -> Files.isRegularFile(file) && !file.endsWith(NAME))
          .mapToLong(file -> file.toFile().lastModified())
          .max()
          .orElse(0);
    }
  }
}
