package io.cartwheel.server;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Chooses where JNA unpacks its native library. JNA loads it in a static initializer, which cannot
 * be retried, so the directory is tested first.
 */
final class UnpackDirectory {
  /** More than the library takes on any platform. */
  private static final long NEEDED_BYTES = 1 << 20;

  private UnpackDirectory() {}

  /** The service's cache or the temporary directory if one is usable, else the data directory. */
  static Path choose(Path dataDirectory) {
    String cache = System.getenv("CACHE_DIRECTORY");
    if (cache != null && isUsable(Path.of(cache))) {
      return Path.of(cache);
    }
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try {
      return isUsable(temporary) ? temporary : DataDirectory.forNativeLibraries(dataDirectory);
    } catch (IOException | StorageException reportedWhenTheEngineOpens) {
      return temporary;
    }
  }

  private static boolean isUsable(Path directory) {
    try {
      Path probe = Files.createTempFile(directory, "cartwheel", null);
      try {
        // On a noexec mount, access(2) denies execution whatever the file's mode.
        return probe.toFile().setExecutable(true)
            && Files.isExecutable(probe)
            && probe.toFile().getUsableSpace() >= NEEDED_BYTES;
      } finally {
        Files.delete(probe);
      }
    } catch (IOException e) {
      return false;
    }
  }
}
