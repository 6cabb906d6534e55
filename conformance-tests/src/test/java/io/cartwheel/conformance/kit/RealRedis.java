package io.cartwheel.conformance.kit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A {@code redis-server} on loopback, without persistence, to compare with. */
public final class RealRedis implements AutoCloseable {
  private final int port = TestCluster.freePorts(1).get(0);
  private final ProcessBuilder command;
  private Process process;

  private RealRedis(String program, Path directory, String... options) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                program,
                "--port",
                Integer.toString(port),
                "--bind",
                "127.0.0.1",
                "--dir",
                directory.toString()));
    words.addAll(List.of(options));
    command =
        new ProcessBuilder(words)
            .redirectOutput(directory.resolve("redis.log").toFile())
            .redirectErrorStream(true);
    process = command.start();
  }

  /** Kills it, and starts it on the same port with what it has saved. Does not wait for it. */
  public void restart() throws IOException, InterruptedException {
    process.destroyForcibly().waitFor();
    process = command.start();
  }

  public static boolean isInstalled() {
    return isOnPath("redis-server");
  }

  static boolean isOnPath(String program) {
    for (String directory : System.getenv("PATH").split(":", -1)) {
      if (Files.isExecutable(Path.of(directory, program))) {
        return true;
      }
    }
    return false;
  }

  /** Starts the Redis whose version INFO announces, or skips the test if that is not installed. */
  public static RealRedis reference(Path directory, String... options) {
    Path program = LocalCluster.CHECKOUT.resolve(".cartwheel/servers/redis-7.4.7/bin/redis-server");
    assumeTrue(
        Files.isExecutable(program),
        "Redis 7.4 is missing; deploy/bin/test needs micromamba for it");
    return start(program.toString(), directory, options);
  }

  /** With further words for its command line. */
  public static RealRedis start(Path directory, String... options) {
    return start("redis-server", directory, options);
  }

  /** The same with another program than the system's. */
  public static RealRedis start(String program, Path directory, String... options) {
    return launch(
        program,
        directory,
        Stream.concat(Stream.of("--save", ""), Stream.of(options)).toArray(String[]::new));
  }

  /** Starts Kvrocks, which has the JSON commands, or skips the test if that is not installed. */
  public static RealRedis kvrocks(Path directory) {
    Path program = LocalCluster.CHECKOUT.resolve(".cartwheel/servers/kvrocks-2.14.0/bin/kvrocks");
    assumeTrue(Files.isExecutable(program), "Kvrocks is missing; deploy/bin/test installs it");
    return launch(program.toString(), directory, "--workers", "1", "--log-dir", "stdout");
  }

  private static RealRedis launch(String program, Path directory, String... options) {
    try {
      RealRedis redis = new RealRedis(program, directory, options);
      Await.until(
          "redis-server serves",
          20_000,
          () -> {
            try (RawClient client = new RawClient(redis.port)) {
              return client.ask("PING").matches("\\+PONG|-NOAUTH.*");
            }
          });
      return redis;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(20, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
