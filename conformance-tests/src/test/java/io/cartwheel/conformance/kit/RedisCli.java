package io.cartwheel.conformance.kit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The real {@code redis-cli}. */
public final class RedisCli {
  private RedisCli() {}

  /**
   * What it prints for one command, without the last line break. Skips the test if it is missing.
   */
  public static String run(int port, String... words) {
    assumeTrue(RealRedis.isOnPath("redis-cli"), "redis-cli is missing");
    List<String> command = new ArrayList<>(List.of("redis-cli", "-p", Integer.toString(port)));
    command.addAll(List.of(words));
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
      process.waitFor();
      return output.stripTrailing();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException("redis-cli is needed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
