package io.cartwheel.server.process;

import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.server.settings.Reserve;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The disk of the data directory. If its file system is resized, that is noticed.
 *
 * @param directory exists once the engine is open
 */
record DataDisk(Path directory, Reserve reserve) implements DiskSpace {
  /** Whether a temporary file may grow: it must stop well before the node refuses writes. */
  boolean hasRoomForFiles() {
    Reading now = read();
    return now == null || now.freeBytes() / 2 > now.leastFreeBytes();
  }

  @Override
  public @Nullable Reading read() {
    try {
      FileStore disk = Files.getFileStore(directory);
      return new Reading(disk.getUsableSpace(), reserve.of(disk.getTotalSpace()));
    } catch (IOException unreadable) {
      // The engine uses the same disk, and says what is wrong with it.
      return null;
    }
  }
}
