package io.cartwheel.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code SEALED} beside a library's files, which says how much of them is durable. Without
 * it, a library cannot tell a crash from damage.
 *
 * <p>It is written before the library's first byte, and then says that nothing is sealed. That
 * proves that the store has acknowledged no write, so whatever a crash has left of its files may be
 * deleted. A missing file proves nothing: it may have been lost.
 */
public final class SealFile {
  public static final String NAME = "SEALED";

  /** Earlier releases read it as 0. It is long, so that no flipped bit turns a count into it. */
  private static final String NOTHING_SEALED = "0".repeat(16);

  private SealFile() {}

  /**
   * Deletes the library's files if they have never been sealed.
   *
   * @param suffix of the names of those files
   * @return the text of the last seal, which is zero for a new store; null if there are files but
   *     no seal
   */
  public static @Nullable String prepare(Path data, String suffix) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(data)) {
      files = all.filter(file -> file.toString().endsWith(suffix)).toList();
    }
    if (Files.notExists(data.resolve(NAME))) {
      for (Path file : files) {
        if (Files.size(file) > 0) {
          return null;
        }
      }
      write(data, NOTHING_SEALED);
    }
    String text = Files.readString(data.resolve(NAME)).trim();
    if (text.equals(NOTHING_SEALED)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    return text;
  }

  /** The number in a seal's text. */
  public static long parse(String text) throws IOException {
    if (!text.matches("[0-9]{1,18}")) {
      throw new IOException(NAME + " holds no number");
    }
    return Long.parseLong(text);
  }

  /** Replaces the seal, atomically and durably. */
  public static void write(Path data, String text) throws IOException {
    DataDirectory.replace(data, NAME, text + "\n");
  }
}
