package io.cartwheel.server;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.catalogue.Commands;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command table as Markdown, with each command's differences from Redis 7.4. */
final class CommandReference {
  /** Headings of the groups whose names in COMMAND DOCS would not do. */
  private static final Map<String, String> HEADINGS =
      Map.of(
          "bloom", "Bloom filter",
          "generic", "Keys",
          "hyperloglog", "HyperLogLog",
          "json", "JSON",
          "pubsub", "Pub/sub",
          "sorted-set", "Sorted set");

  private final CommandTable commands = Commands.table();
  private final List<String> ofRedis = new ArrayList<>();
  private final Map<String, String> differences = new HashMap<>();

  CommandReference() {
    for (String[] groupAndNames : read("/redis-commands.txt")) {
      ofRedis.addAll(List.of(groupAndNames[1].split(" ")));
    }
    for (String[] namesAndNote : read("/redis-differences.txt")) {
      for (String name : namesAndNote[0].split(" ", -1)) {
        if (commands.find(name) == null || differences.put(name, namesAndNote[1]) != null) {
          throw new IllegalStateException("redis-differences.txt: unknown or repeated: " + name);
        }
      }
    }
  }

  String toMarkdown() {
    Map<String, MarkdownTable> byHeading = new TreeMap<>();
    for (CommandSpec command : commands.all()) {
      MarkdownTable table =
          byHeading.computeIfAbsent(
              heading(command.docs().group()),
              heading -> new MarkdownTable("Command", "Description", "Compared with Redis 7.4"));
      table.add(syntax(command), command.docs().summary(), note(command));
      command.subcommands().forEach(sub -> table.add(syntax(sub), sub.docs().summary(), ""));
    }
    StringBuilder page = new StringBuilder();
    byHeading.forEach((heading, table) -> page.append("\n## " + heading + "\n" + table));
    return page + "\n## Not implemented\n" + missing();
  }

  private static String heading(String group) {
    return HEADINGS.getOrDefault(group, upper(group.substring(0, 1)) + group.substring(1));
  }

  private static String syntax(CommandSpec command) {
    String name = upper(command.name().replace('|', ' '));
    return MarkdownTable.code((name + " " + command.docs().arguments()).strip());
  }

  private String note(CommandSpec command) {
    if (ofRedis.contains(command.name())) {
      return differences.getOrDefault(command.name(), "");
    }
    if (command.name().equals("delifeq")) {
      return "from Valkey " + command.docs().since();
    }
    String since = command.docs().since();
    // Redis 1 has no command that is missing from the list of Redis's own.
    return since.matches("[01]\\..*") ? "Cartwheel only" : "from Redis " + since;
  }

  private MarkdownTable missing() {
    MarkdownTable table = new MarkdownTable("Of", "Commands");
    for (String[] serversAndNames : read("/newer-commands.txt")) {
      String names =
          Stream.of(serversAndNames[1].split(" "))
              .filter(this::isMissing)
              .map(name -> MarkdownTable.code(upper(name.replace('|', ' '))))
              .collect(Collectors.joining(", "));
      if (!names.isEmpty()) {
        table.add(serversAndNames[0], names);
      }
    }
    return table;
  }

  /** The subcommands of a missing command are left out. */
  private boolean isMissing(String name) {
    int bar = name.indexOf('|');
    if (bar < 0) {
      return commands.find(name) == null;
    }
    CommandSpec command = commands.find(name.substring(0, bar));
    return command != null
        && command.subcommands().stream().noneMatch(sub -> sub.name().equals(name));
  }

  private static String upper(String text) {
    return text.toUpperCase(Locale.ROOT);
  }

  /** The lines of a resource, each split at its first colon. */
  private static List<String[]> read(String resource) {
    try (InputStream in = CommandReference.class.getResourceAsStream(resource)) {
      return new String(Objects.requireNonNull(in, resource).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(": ", 2))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
