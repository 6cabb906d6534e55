package io.cartwheel.conformance.apps;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** A running script of {@code src/test/apps}, with the worker processes that it starts. */
public final class Application implements AutoCloseable {
  private static final Path SCRIPTS = Path.of("src/test/apps").toAbsolutePath();
  private static final Path PYTHON = LocalCluster.CHECKOUT.resolve(".cartwheel/python/bin/python");
  private static final long END_SECONDS = 300;

  private final Process process;
  private final Path log;

  /**
   * @param script relative to {@code src/test/apps}; its directory names its language
   * @param port of the server, which the script finds in its environment
   * @param directory empty; the script's working directory
   */
  public Application(String script, int port, Map<String, String> variables, Path directory)
      throws IOException {
    this(script, port, variables, directory, command -> command);
  }

  /**
   * @param placed makes the script's command line run in another network namespace
   */
  Application(
      String script,
      int port,
      Map<String, String> variables,
      Path directory,
      UnaryOperator<List<String>> placed)
      throws IOException {
    log = directory.resolve("output.log");
    // A process group of its own lets close() find workers that have outlived the script.
    List<String> command =
        List.of("setsid", interpreter(script), SCRIPTS.resolve(script).toString());
    ProcessBuilder builder =
        new ProcessBuilder(placed.apply(command))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().putAll(variables);
    builder
        .environment()
        .putAll(
            Map.of(
                "REDIS_HOST", "127.0.0.1",
                "REDIS_PORT", Integer.toString(port),
                "REDIS_URL", "redis://127.0.0.1:" + port,
                "PYTHONDONTWRITEBYTECODE", "1",
                "PYTHONUNBUFFERED", "1"));
    process = builder.start();
  }

  private static String interpreter(String script) {
    String language = script.substring(0, script.indexOf('/'));
    if (!language.equals("python")) {
      return language;
    }
    assumeTrue(Files.exists(PYTHON), "deploy/bin/test installs Python's packages with micromamba");
    return PYTHON.toString();
  }

  /** Writes a line to the script's input. */
  void send(String line) throws IOException {
    process.outputWriter().append(line).append('\n').flush();
  }

  /** Closes the script's input, and fails unless it then exits with 0. */
  public void awaitSuccess() throws IOException, InterruptedException {
    process.getOutputStream().close();
    assertTrue(process.waitFor(END_SECONDS, TimeUnit.SECONDS), "has not ended\n" + output());
    assertEquals(0, process.exitValue(), output());
  }

  boolean isAlive() {
    return process.isAlive();
  }

  String output() throws IOException {
    return Files.readString(log, ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    List<String> kill = List.of("bash", "-c", "kill -KILL -- -" + process.pid());
    new ProcessBuilder(kill).start().onExit().join();
    process.onExit().join();
  }
}
