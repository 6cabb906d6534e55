package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** What {@code deploy/bin/package} has built. */
public final class Distribution {
  public static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  private static final Path DIRECTORY = CHECKOUT.resolve("deploy/target/dist");

  private Distribution() {}

  static Path directory() throws IOException {
    return deb().getParent();
  }

  public static Path unpacked() throws IOException {
    return find("cartwheel");
  }

  static Path archive() throws IOException {
    return find("cartwheel-.*\\.tar\\.gz");
  }

  static Path deb() throws IOException {
    return find("cartwheel_.*\\.deb");
  }

  /**
   * The jars in a directory must have the archive's native libraries for Linux with glibc, and no
   * others.
   */
  static void assertOnlyLinuxLibraries(Path lib) throws IOException {
    List<String> all = nativeLibraries(unpacked().resolve("lib"));
    assertTrue(
        all.containsAll(List.of("librocksdbjni-linux64.so", "librocksdbjni-osx-arm64.jnilib")),
        all::toString);
    assertEquals(
        all.stream()
            .filter(name -> name.matches("(?i)(?!.*musl).*(linux|epoll|io_uring).*"))
            .toList(),
        nativeLibraries(lib));
  }

  private static List<String> nativeLibraries(Path lib) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "*.jar")) {
      for (Path jar : jars) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
          zip.stream().forEach(entry -> names.add(entry.getName()));
        }
      }
    }
    return names.stream()
        .filter(name -> name.matches(".*\\.(so|dll|dylib|jnilib)"))
        .sorted()
        .toList();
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
