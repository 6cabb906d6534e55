package io.cartwheel.server.cli;

import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/**
 * Shows a migration to its user. Progress and warnings go to standard error. Problems, as JSON
 * lines, and the summary go to standard output.
 */
final class MigrationOutput {
  private static final long TERMINAL_MILLIS = 500;

  /** A log file gets a line this often. */
  private static final long LOG_MILLIS = 5_000;

  @SuppressWarnings("SystemConsoleNull") // It is null without a terminal from Java 25 on.
  private final boolean isTerminal = System.console() != null;

  @Option(
      names = "--json",
      description = "Print the result as JSON, on the last line of standard output.")
  private boolean isJson;

  private long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TERMINAL_MILLIS);

  /** The length of the progress line that the cursor is in, on a terminal. */
  private int shownChars;

  Report newReport() {
    return new Report(problem -> print(problem.toJson()), this::warn);
  }

  synchronized void print(String line) {
    clearProgress();
    System.out.println(line);
  }

  /** Prints a line for people, which under {@code --json} keeps out of standard output. */
  void say(String line) {
    if (isJson) {
      note(line);
    } else {
      print(line);
    }
  }

  /** Prints either the value as JSON, or the lines. */
  void result(Object value, List<String> lines) {
    (isJson ? List.of(JsonOutput.of(value)) : lines).forEach(this::print);
  }

  synchronized void note(String text) {
    clearProgress();
    System.err.println(text);
  }

  void warn(String text) {
    note("warning: " + text);
  }

  /** Shows the progress, unless it was shown a moment ago. */
  void onProgress(Status.Line line) {
    onProgress(() -> progress(line));
  }

  synchronized void onProgress(Supplier<String> line) {
    if (System.nanoTime() - dueNanos < 0) {
      return;
    }
    dueNanos =
        System.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(isTerminal ? TERMINAL_MILLIS : LOG_MILLIS);
    String text = line.get();
    clearProgress();
    System.err.print(isTerminal ? text : text + "\n");
    shownChars = isTerminal ? text.length() : 0;
  }

  synchronized void clearProgress() {
    if (shownChars > 0) {
      System.err.print("\r" + " ".repeat(shownChars) + "\r");
      shownChars = 0;
    }
  }

  static String progress(Status.Line line) {
    boolean showsLag =
        (line.text("stage").equals("following") || line.has("has-copy")) && line.has("lag-seconds");
    return stageProgress(line)
        + (showsLag ? ", " + duration(line.number("lag-seconds")) + " behind" : "")
        + (line.has("waiting") ? "; held up: " + line.text("waiting") : "");
  }

  private static String stageProgress(Status.Line line) {
    String stage = line.text("stage");
    if (stage.equals("following") && line.has("spooled-bytes")) {
      return format(
          "following: %,d commands applied, %s waiting",
          line.number("keys"), size(line.number("spooled-bytes")));
    } else if (stage.equals("following")) {
      return format("following: %,d changed keys copied", line.number("keys"))
          + (line.has("backlog") ? format(", %,d waiting", line.number("backlog")) : "");
    }
    long percent = line.number("percent");
    long elements = line.number("elements");
    long seconds = line.number("seconds-left");
    return stage
        + (percent < 0 ? ": " : ": " + percent + " %, ")
        + format("%,d keys, %,d keys/s", line.number("keys"), line.number("keys-per-second"))
        + (elements == 0 ? "" : format(", %,d elements of large keys", elements))
        + (seconds < 0 ? "" : ", about " + duration(seconds) + " left");
  }

  private static String duration(long seconds) {
    return seconds < 120
        ? seconds + " s"
        : seconds < 7_200
            ? seconds / 60 + " min"
            : seconds / 3_600 + " h " + seconds / 60 % 60 + " min";
  }

  static String size(long bytes) {
    int unit = Math.min(4, (Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / 10);
    return unit == 0
        ? bytes + " B"
        : format("%.1f %cB", bytes / (double) (1L << (10 * unit)), " KMGT".charAt(unit));
  }

  @SuppressWarnings("AnnotateFormatMethod")
  static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
