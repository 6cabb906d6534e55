package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.version.ByteWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;

/** The inputs from which a fuzzer starts. */
record Seeds(String corpus, Consumer<byte[]> target) {
  /**
   * Also runs it, so that the time for instrumenting classes does not count as a hang.
   *
   * @param mode the first byte, which chooses how the rest is used
   */
  void add(int mode, byte[] rest) throws IOException {
    byte[] seed = new ByteWriter().writeByte(mode).writeRaw(rest).toByteArray();
    Files.write(Path.of(corpus, "seed-" + Integer.toHexString(Arrays.hashCode(seed))), seed);
    target.accept(seed);
  }
}
