package io.cartwheel.server.cli;

import static io.cartwheel.server.cli.MigrationOutput.format;
import static io.cartwheel.server.cli.MigrationOutput.size;

import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.support.UserError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The counts of an import or export, for people and for {@code --json}. */
@NullMarked
record MigrationSummary(Status status, boolean isDryRun) {
  private record Count(String name, String meaning) {}

  /** The text leaves these out while they are 0. */
  private static final List<Count> FURTHER_COUNTS =
      List.of(
          new Count("kept", "keys kept, because the target had them (see --on-conflict)"),
          new Count("replaced", "keys that replaced those of clients"),
          new Count("expired", "keys left out, because they had expired"),
          new Count("deleted", "keys deleted, because the source does not have them"),
          new Count("newest-sibling", "keys with siblings, of which the newest was chosen"));

  /** The summary of an import that a node runs. */
  static MigrationSummary ofJob(Status status) {
    return new MigrationSummary(status, status.summary().text("dry-run").equals("yes"));
  }

  /** Prints the counts, and returns the exit code. */
  int printTo(MigrationOutput output) {
    output.result(object(), lines());
    return status.lines("reason").isEmpty() ? 0 : UserError.OTHER;
  }

  private List<String> lines() {
    Status.Line counts = status.summary();
    List<String> lines = new ArrayList<>(isDryRun ? List.of(typeTable()) : List.of());
    lines.add(
        format("%s: %,d", isDryRun ? "keys to copy" : "keys written", counts.number("written")));
    for (Count count : FURTHER_COUNTS) {
      if (counts.number(count.name) > 0) {
        lines.add(format("%s: %,d", count.meaning, counts.number(count.name)));
      }
    }
    List<String> reasons =
        status.lines("reason").stream()
            .map(line -> format("%,d %s", line.number("count"), line.text("reason")))
            .toList();
    lines.add("problems: " + (reasons.isEmpty() ? "none" : String.join(", ", reasons)));
    return lines;
  }

  private String typeTable() {
    return TextTable.of(
        List.of("type", "keys", "size", "largest"),
        status.lines("type").stream()
            .map(type ->
                List.of(
                    type.text("type"),
                    format("%,d", type.number("keys")),
                    size(type.number("bytes")),
                    size(type.number("largest"))))
            .toList());
  }

  Map<String, Object> object() {
    Status.Line summary = status.summary();
    Map<String, Object> object = new HashMap<>(summary.has("state") ? jobFields() : Map.of());
    object.put("dry-run", isDryRun);
    object.put("written", summary.number("written"));
    FURTHER_COUNTS.forEach(count -> object.put(count.name, summary.number(count.name)));
    object.put("problems", summary.number("problems"));
    Map<String, Long> reasons = new HashMap<>();
    status.lines("reason").forEach(line -> reasons.put(line.text("reason"), line.number("count")));
    object.put("reasons", reasons);
    object.put("types", status.lines("type").stream().map(MigrationSummary::typeObject).toList());
    return object;
  }

  private Map<String, Object> jobFields() {
    Status.Line summary = status.summary();
    Map<String, Object> fields = new HashMap<>();
    for (String name : List.of("state", "stage", "source", "node", "error")) {
      if (summary.has(name)) {
        fields.put(name, summary.text(name));
      }
    }
    if (summary.has("lag-seconds")) {
      fields.put("lag-seconds", summary.number("lag-seconds"));
    }
    fields.put("stalled", summary.text("stalled").equals("yes"));
    fields.put("cut-over", summary.text("cut-over").equals("yes"));
    return fields;
  }

  private static Map<String, Object> typeObject(Status.Line type) {
    return Map.of(
        "type", type.text("type"),
        "keys", type.number("keys"),
        "bytes", type.number("bytes"),
        "largest-bytes", type.number("largest"));
  }
}
