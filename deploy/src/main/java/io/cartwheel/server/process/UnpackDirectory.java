package io.cartwheel.server.process;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses where Netty unpacks its native libraries. It loads them in static initializers, which
 * cannot be retried, so the directory is tested first.
 */
public final class UnpackDirectory {
  /** More than the libraries take on any platform. */
  private static final long NEEDED_BYTES = 1 << 20;

  private static final String PROPERTY = "io.netty.native.workdir";

  private UnpackDirectory() {}

  /** Uses the service's cache or the temporary directory if one is usable, else the data's. */
  public static void choose(Path dataDirectory) {
    if (System.getProperty(PROPERTY) == null) {
      use(outsideData().orElseGet(() -> within(dataDirectory)));
    }
  }

  /** Chooses the directory of a process that must not write to the data directory. */
  public static void chooseOutsideData() {
    outsideData().ifPresent(UnpackDirectory::use);
  }

  private static void use(Path directory) {
    System.getProperties().putIfAbsent(PROPERTY, directory.toString());
  }

  private static Optional<Path> outsideData() {
    return Stream.of(System.getenv("CACHE_DIRECTORY"), System.getProperty("java.io.tmpdir"))
        .filter(Objects::nonNull)
        .map(Path::of)
        .filter(UnpackDirectory::isUsable)
        .findFirst();
  }

  private static Path within(Path dataDirectory) {
    try {
      return DataDirectory.forNativeLibraries(dataDirectory);
    } catch (IOException | StorageException reportedWhenTheEngineOpens) {
      return Path.of(System.getProperty("java.io.tmpdir"));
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
