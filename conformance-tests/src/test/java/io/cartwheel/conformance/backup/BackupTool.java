package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.server.Main;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One run of {@code cartwheel backup} or {@code cartwheel restore}, with a small heap. */
public record BackupTool(int exitCode, String output) {
  /** The jars of this build. */
  public static final Path LIB = Path.of("..", "deploy", "target", "lib");

  private static final Pattern HEAP_AFTER_GC = Pattern.compile("Pause Full .*->(\\d+)M\\(");

  /** A run that may not have ended. Closing kills it. */
  public record Running(Process process, Path log) implements AutoCloseable {
    public String output() throws IOException {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    public BackupTool await() throws IOException, InterruptedException {
      return new BackupTool(process.waitFor(), output());
    }

    @Override
    public void close() throws IOException {
      process.destroyForcibly().onExit().join();
      Files.delete(log);
    }
  }

  /** The tool sees no AWS settings but those given here, and never asks for instance metadata. */
  public static Running start(Map<String, String> environment, Object... arguments)
      throws IOException {
    return start(LIB, environment, arguments);
  }

  /** The same with the jars of another build. */
  public static Running start(Path jars, Map<String, String> environment, Object... arguments)
      throws IOException {
    return launch(jars + "/*", Main.class, environment, arguments);
  }

  private static Running launch(
      String classPath, Class<?> main, Map<String, String> environment, Object... arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx32m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xlog:gc"));
    command.addAll(List.of("-cp", classPath, main.getName()));
    Stream.of(arguments).forEach(argument -> command.add(argument.toString()));
    Path log = Files.createTempFile("backup-tool", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    builder.environment().put("AWS_CONFIG_FILE", "/dev/null");
    builder.environment().put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    builder.environment().putAll(environment);
    return new Running(builder.start(), log);
  }

  public static BackupTool runWith(Map<String, String> environment, Object... arguments)
      throws IOException, InterruptedException {
    try (Running running = start(environment, arguments)) {
      return running.await();
    }
  }

  static BackupTool run(Object... arguments) throws IOException, InterruptedException {
    return runWith(Map.of(), arguments);
  }

  public static BackupTool succeed(Object... arguments) throws IOException, InterruptedException {
    return run(arguments).ok();
  }

  /** As {@link #succeed}, for {@link #peakHeapMegabytes}. */
  static BackupTool measure(Object... arguments) throws IOException, InterruptedException {
    String classPath = LIB + "/*" + File.pathSeparator + Path.of("target", "test-classes");
    try (Running running = launch(classPath, CollectingMain.class, Map.of(), arguments)) {
      return running.await().ok();
    }
  }

  public BackupTool ok() {
    assertEquals(0, exitCode, text());
    return this;
  }

  /** The ID of the backup that was made or restored. */
  public String id() {
    return text().replaceAll("(?s).*backup: (\\w+).*", "$1");
  }

  /** The output without the garbage collector's log. */
  public String text() {
    return output.replaceAll("(?m)^\\[.*\\]\\[gc\\].*\\n", "");
  }

  /** The most that any full collection has left on the heap. */
  int peakHeapMegabytes() {
    return HEAP_AFTER_GC
        .matcher(output)
        .results()
        .mapToInt(found -> Integer.parseInt(found.group(1)))
        .max()
        .orElseThrow();
  }
}
