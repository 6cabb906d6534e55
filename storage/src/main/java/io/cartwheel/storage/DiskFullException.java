package io.cartwheel.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The disk has no room for a write. Nothing is lost, and the write succeeds once there is room. */
public final class DiskFullException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  public DiskFullException(Path directory, @Nullable Throwable cause) {
    super("the disk of " + directory + " is full; free some space on it", cause);
  }

  /**
   * Checks for room before a write, for libraries that do not survive a failed one.
   *
   * @throws DiskFullException if the directory's disk has less than {@code bytes} free
   */
  public static void requireRoom(Path directory, long bytes) {
    if (!hasRoom(directory, bytes)) {
      throw new DiskFullException(directory, null);
    }
  }

  /** Whether the directory's disk has {@code bytes} free; true if the system cannot tell. */
  public static boolean hasRoom(Path directory, long bytes) {
    try {
      return Files.getFileStore(directory).getUsableSpace() >= bytes;
    } catch (IOException unknown) {
      // If something is wrong with the disk, the write reports it.
      return true;
    }
  }
}
