package io.cartwheel.conformance.kit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * {@code deploy/bin/cartwheel local} as a user starts it, in another directory and on other ports.
 */
public final class LocalCluster implements AutoCloseable {
  public static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  private final Process process;
  private final Thread reader;
  private final List<String> lines = new ArrayList<>();

  public LocalCluster(List<String> options) {
    List<String> command = new ArrayList<>(List.of("deploy/bin/cartwheel", "local"));
    command.addAll(options);
    try {
      process =
          new ProcessBuilder(command)
              .directory(CHECKOUT.toFile())
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    reader = new Thread(this::read, "local output");
    reader.setDaemon(true);
    reader.start();
  }

  /** Returns once it has said how to connect. */
  public LocalCluster awaitReady() {
    awaitLine("Ctrl-C stops all nodes.");
    return this;
  }

  public void awaitLine(String part) {
    Await.until(
        "'" + part + "' is printed",
        120_000,
        () -> {
          if (!process.isAlive() && !output().contains(part)) {
            reader.join();
            assertTrue(
                output().contains(part), "ended with " + process.exitValue() + ": " + output());
          }
          return output().contains(part);
        });
  }

  public String output() {
    synchronized (lines) {
      return String.join("\n", lines);
    }
  }

  public Process process() {
    return process;
  }

  private void read() {
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        synchronized (lines) {
          lines.add(line);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** SIGTERM; all nodes that it started end with it. */
  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(60, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IllegalStateException("cartwheel local did not end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    StuckConnections.assertNoneIn(output());
  }
}
