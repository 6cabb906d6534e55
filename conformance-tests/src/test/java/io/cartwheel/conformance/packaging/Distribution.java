package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What {@code deploy/bin/package} has built. */
final class Distribution {
  static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  private static final Path DIRECTORY = CHECKOUT.resolve("deploy/target/dist");

  private Distribution() {}

  static Path unpacked() throws IOException {
    return find("cartwheel");
  }

  static Path archive() throws IOException {
    return find("cartwheel-.*\\.tar\\.gz");
  }

  static Path deb() throws IOException {
    return find("cartwheel_.*\\.deb");
  }

  private static Path find(String regex) throws IOException {
    assertTrue(Files.exists(DIRECTORY.resolve("SHA256SUMS")), "run deploy/bin/package first");
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      List<Path> found = files.filter(f -> f.getFileName().toString().matches(regex)).toList();
      assertEquals(1, found.size(), regex);
      return found.get(0);
    }
  }
}
