package io.cartwheel.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Syncs, replaces and deletes files on a local file system. */
@NullMarked
public final class DurableFiles {
  /** Makes the names in a directory durable. Tests observe when. */
  @FunctionalInterface
  public interface DirectorySync {
    void sync(Path directory) throws IOException;
  }

  private DurableFiles() {}

  /** Makes a file's contents, or the names in a directory, durable. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Renames a finished file to {@code target}. After a loss of power the target has its old
   * contents or the new ones, and the new ones once this has returned.
   */
  public static void replace(Path finished, Path target) throws IOException {
    replace(finished, target, DurableFiles::sync);
  }

  public static void replace(Path finished, Path target, DirectorySync sync) throws IOException {
    sync(finished);
    Files.move(finished, target, StandardCopyOption.ATOMIC_MOVE);
    sync.sync(Objects.requireNonNull(target.toAbsolutePath().getParent()));
  }

  /** Deletes a directory with all that is in it, if it exists. Follows no link. */
  public static void deleteTree(Path root) throws IOException {
    if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
