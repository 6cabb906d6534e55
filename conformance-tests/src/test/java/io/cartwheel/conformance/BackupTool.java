package io.cartwheel.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One run of {@code cartwheel backup} or {@code cartwheel restore}, with a small heap. */
record BackupTool(int exitCode, String output) {
  private static final Path LIB = Path.of("..", "deploy", "target", "lib");
  private static final Pattern HEAP_AFTER_GC = Pattern.compile("->(\\d+)M\\(");

  static BackupTool run(Object... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx32m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xlog:gc"));
    command.addAll(List.of("-cp", LIB + "/*", "io.cartwheel.server.Main"));
    Stream.of(arguments).forEach(argument -> command.add(argument.toString()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new BackupTool(process.waitFor(), output);
    } finally {
      process.destroyForcibly();
    }
  }

  static BackupTool succeed(Object... arguments) throws IOException, InterruptedException {
    BackupTool run = run(arguments);
    assertEquals(0, run.exitCode, run.text());
    return run;
  }

  /** The output without the garbage collector's log. */
  String text() {
    return output.replaceAll("(?m)^\\[.*\\]\\[gc\\].*\\n", "");
  }

  /** The most that any garbage collection has left on the heap. */
  int peakHeapMegabytes() {
    return HEAP_AFTER_GC
        .matcher(output)
        .results()
        .mapToInt(found -> Integer.parseInt(found.group(1)))
        .max()
        .orElseThrow();
  }
}
