package io.cartwheel.conformance.injection;

import static org.junit.jupiter.api.Assumptions.abort;

import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Shows a node another time of day, with libfaketime. */
public final class FakeTime {
  private FakeTime() {}

  /**
   * From the node's next start on. Skips the test if the library is not installed.
   *
   * @param offset such as {@code -20s}
   */
  public static void setClock(TestNode node, String offset) throws IOException {
    node.withVariable("LD_PRELOAD", library().toString())
        .withVariable("FAKETIME", offset)
        .withVariable("FAKETIME_DONT_FAKE_MONOTONIC", "1")
        // Otherwise the timed waits of the JVM end at once, and spin.
        .withVariable("FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  /** Where Debian's package has it. */
  private static Path library() throws IOException {
    try (DirectoryStream<Path> systems = Files.newDirectoryStream(Path.of("/usr/lib"))) {
      for (Path system : systems) {
        Path library = system.resolve("faketime").resolve("libfaketimeMT.so.1");
        if (Files.exists(library)) {
          return library;
        }
      }
    }
    return abort("skipped: faketime is not installed");
  }
}
