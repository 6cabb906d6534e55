package io.cartwheel.conformance.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The inputs from which a fuzzer starts. */
final class Seeds {
  private Seeds() {}

  interface Target {
    void run(byte[] input) throws IOException;
  }

  /** Also runs them, so that the time for instrumenting classes does not count as a hang. */
  static void write(String corpus, Target target, String... seeds) throws IOException {
    for (int i = 0; i < seeds.length; i++) {
      Files.writeString(Path.of(corpus, "seed-" + i), seeds[i], ISO_8859_1);
      target.run(seeds[i].getBytes(ISO_8859_1));
    }
  }
}
