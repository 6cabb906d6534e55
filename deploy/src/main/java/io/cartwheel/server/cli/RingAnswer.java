package io.cartwheel.server.cli;

import io.cartwheel.server.client.Replies;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * What {@code cartwheel ring} prints of a node's reply.
 *
 * @param objects for {@code --json}
 * @param notes for standard error, such as which nodes the answer leaves out
 */
@NullMarked
record RingAnswer(String text, List<? extends Map<String, ?>> objects, List<String> notes) {
  /** Lines of {@code name=value} pairs become tables, and prose stays as it is. */
  static RingAnswer ofLines(String reply) {
    List<String> lines = reply.lines().toList();
    List<Map<String, String>> objects = lines.stream().map(RingAnswer::fieldsOf).toList();
    return new RingAnswer(
        TextTable.ofPairs(lines, objects),
        objects,
        lines.isEmpty() ? List.of("the list is empty") : List.of());
  }

  /** Unlike in {@link Replies#pairs}, a value can be a sentence, and so can the whole line. */
  private static Map<String, String> fieldsOf(String line) {
    if (!line.matches("[\\w-]+=.*")) {
      return Map.of(TextTable.PROSE, line);
    }
    Map<String, String> fields = new LinkedHashMap<>();
    for (String pair : line.split(" (?=[\\w-]+=)", -1)) {
      String[] parts = pair.split("=", 2);
      fields.put(parts[0], parts[1]);
    }
    return fields;
  }

  void print(boolean isJson) {
    if (isJson || !text.isEmpty()) {
      System.out.println(isJson ? JsonOutput.of(objects) : text);
    }
    notes.forEach(note -> System.err.println("note: " + note));
  }
}
