package io.cartwheel.server.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.Objects.requireNonNull;

import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes files that only their owner can read. If one cannot be written, the others are removed
 * again. Existing files are replaced last, in the order given, each by an atomic and durable
 * rename. All paths are absolute.
 */
final class FileBatch {
  private final Map<Path, String> creations = new LinkedHashMap<>();
  private final Map<Path, byte[]> replacements = new LinkedHashMap<>();

  /** The files and directories to remove after a failure, newest first. */
  private final Deque<Path> made = new ArrayDeque<>();

  /**
   * @throws UserError if the file exists
   */
  void create(Path file, String text) {
    if (Files.exists(file, NOFOLLOW_LINKS)) {
      throw UserError.usage(file + " exists; move it away first");
    }
    creations.put(file, text);
  }

  /** Leaves a file alone that has these contents. */
  void replace(Path file, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    if (!Files.isRegularFile(file) || !Arrays.equals(Files.readAllBytes(file), bytes)) {
      replacements.put(file, bytes);
    }
  }

  void commit() throws IOException {
    try {
      for (Map.Entry<Path, String> file : creations.entrySet()) {
        makeParent(file.getKey());
        fill(Files.createFile(file.getKey(), mode("rw-------")), file.getValue().getBytes(UTF_8));
      }
      Map<Path, Path> staged = new LinkedHashMap<>();
      for (Map.Entry<Path, byte[]> file : replacements.entrySet()) {
        // A fixed name, so that the next run removes what a killed one has left.
        Path next = makeParent(file.getKey()).resolve("." + file.getKey().getFileName() + ".new");
        Files.deleteIfExists(next);
        fill(Files.createFile(next, mode("rw-------")), file.getValue());
        staged.put(next, file.getKey());
      }
      for (Map.Entry<Path, Path> move : staged.entrySet()) {
        Files.move(move.getKey(), move.getValue(), StandardCopyOption.ATOMIC_MOVE);
        DataDirectory.syncDirectory(requireNonNull(move.getValue().getParent()));
      }
    } catch (IOException failure) {
      rollBack(failure);
      throw failure;
    }
  }

  private Path makeParent(Path path) throws IOException {
    Path parent = requireNonNull(path.getParent());
    if (!Files.isDirectory(parent)) {
      if (Files.exists(parent, NOFOLLOW_LINKS)) {
        throw new IOException(parent + " exists, and is no directory");
      }
      makeParent(parent);
      made.push(Files.createDirectory(parent, mode("rwx------")));
    }
    return parent;
  }

  private void fill(Path created, byte[] bytes) throws IOException {
    made.push(created);
    Files.write(created, bytes, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
  }

  private void rollBack(IOException failure) {
    for (Path path : made) {
      try {
        Files.deleteIfExists(path);
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
  }

  private static FileAttribute<?> mode(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }
}
