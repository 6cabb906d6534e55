package io.cartwheel.conformance.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process whose output is collected. Closing it kills it and its descendants. */
public final class Job implements AutoCloseable {
  static final long TIMEOUT_MILLIS = 300_000;

  private final List<String> command;
  private final Path log = Files.createTempFile("cartwheel-job", ".log");
  private final Process process;

  public Job(List<String> command) throws IOException {
    this.command = command;
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /** Runs a command that must succeed, and returns its output. */
  public static String run(String... command) throws Exception {
    return run(List.of(command));
  }

  static String run(List<String> command) throws Exception {
    try (Job job = new Job(command)) {
      int code = job.exitCode();
      assertEquals(0, code, command + "\n" + job.output());
      return job.output();
    }
  }

  public long pid() {
    return process.pid();
  }

  public String output() throws IOException {
    return new String(Files.readAllBytes(log), UTF_8).strip();
  }

  public int exitCode() throws Exception {
    return exitCode(TIMEOUT_MILLIS);
  }

  public int exitCode(long timeoutMillis) throws Exception {
    assertTrue(process.waitFor(timeoutMillis, TimeUnit.MILLISECONDS), command + "\n" + output());
    return process.exitValue();
  }

  public void awaitOutput(String part) {
    Await.until(
        "'" + part + "' is printed",
        TIMEOUT_MILLIS,
        () -> {
          boolean wasAlive = process.isAlive();
          String output = output();
          assertTrue(wasAlive || output.contains(part), output);
          return output.contains(part);
        });
  }

  /** Closes the process's standard input, and returns its exit code. */
  public int endInput() throws Exception {
    process.getOutputStream().close();
    return exitCode();
  }

  /** Sends SIGTERM to the first process of a chroot's namespace, and returns its exit code. */
  int terminate() throws Exception {
    process.children().forEach(ProcessHandle::destroy);
    return exitCode();
  }

  @Override
  public void close() throws IOException {
    List<ProcessHandle> descendants = process.descendants().toList();
    descendants.forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    Files.deleteIfExists(log);
  }
}
