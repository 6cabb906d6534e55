package io.cartwheel.server.cli;

import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.support.UserError;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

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

  /** Prints the counts of a migration, and returns its exit code. */
  int summarize(Status status, boolean isDryRun) {
    Status.Line counts = status.summary();
    if (isDryRun) {
      List<List<String>> rows = new ArrayList<>();
      for (Status.Line type : status.lines("type")) {
        rows.add(
            List.of(
                type.text("type"),
                format("%,d", type.number("keys")),
                size(type.number("bytes")),
                size(type.number("largest"))));
      }
      print(TextTable.of(List.of("type", "keys", "size", "largest"), rows));
    }
    print(format("%s: %,d", isDryRun ? "keys to copy" : "keys written", counts.number("written")));
    printIfAny(counts, "kept", "keys kept, because the target had them (see --on-conflict)");
    printIfAny(counts, "replaced", "keys that replaced those of clients");
    printIfAny(counts, "expired", "keys left out, because they had expired");
    printIfAny(counts, "deleted", "keys deleted, because the source does not have them");
    printIfAny(counts, "newest-sibling", "keys with siblings, of which the newest was chosen");
    List<String> reasons = new ArrayList<>();
    for (Status.Line line : status.lines("reason")) {
      reasons.add(format("%,d %s", line.number("count"), line.text("reason")));
    }
    print("problems: " + (reasons.isEmpty() ? "none" : String.join(", ", reasons)));
    return reasons.isEmpty() ? 0 : UserError.OTHER;
  }

  private void printIfAny(Status.Line counts, String name, String meaning) {
    if (counts.number(name) > 0) {
      print(format("%s: %,d", meaning, counts.number(name)));
    }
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
