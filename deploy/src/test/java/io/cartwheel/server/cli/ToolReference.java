package io.cartwheel.server.cli;

import static io.cartwheel.server.MarkdownTable.code;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.server.MarkdownTable;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The tools' commands and options as Markdown, from the model that prints {@code --help}. */
public final class ToolReference {
  /** An option, an environment variable or a URL in a help text. */
  private static final Pattern CODE =
      Pattern.compile("--[a-z][a-z0-9-]*|\\b[A-Z]+(_[A-Z0-9]+)+|\\b\\w+://([^\\s,]*[^\\s,.])?");

  private static final Pattern MARKUP = Pattern.compile("[*<]");

  /** As many words as fit into a line of the manual. No line begins like a numbered list. */
  private static final Pattern LINE = Pattern.compile("(.{1,120})(?: (?!\\d+\\.)|$)");

  private ToolReference() {}

  public static String toMarkdown() {
    List<CommandSpec> commands = visibleCommands();
    List<ArgSpec> connection =
        commands.stream().filter(Cli::connects).findFirst().orElseThrow().args().stream()
            .filter(ToolReference::isConnectionOption)
            .toList();
    return "\n## Connection options\n"
        + arguments(connection)
        + commands.stream().map(ToolReference::section).collect(joining());
  }

  private static List<CommandSpec> visibleCommands() {
    Cli.NodeActions none =
        new Cli.NodeActions((_, _) -> fail(), (_, _, _) -> fail(), (_, _, _, _) -> fail());
    Cli cli = new Cli(ToolReference.class, none, _ -> fail(), Set::of);
    return cli.everything().getSubcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.usageMessage().hidden())
        .toList();
  }

  private static String section(CommandSpec command) {
    HelpTopics topics = new HelpTopics();
    boolean connects = Cli.connects(command);
    List<ArgSpec> own =
        command.args().stream()
            .filter(argument -> !argument.hidden())
            .filter(argument -> !(argument instanceof OptionSpec option && option.usageHelp()))
            .filter(argument -> !(connects && isConnectionOption(argument)))
            .toList();
    String description =
        prose(command.usageMessage().description())
            + (connects ? " The command takes the [connection options](#connection-options)." : "");
    return "\n## %s\n".formatted(code(command.name()))
        + block("text", List.of(command.usageMessage().customSynopsis()))
        + "\n"
        + LINE.matcher(description).replaceAll("$1\n")
        + arguments(own)
        + actions(topics.actionsOf(command.name()))
        + block("sh", topics.examplesOf(command.name()));
  }

  private static boolean isConnectionOption(ArgSpec argument) {
    return argument instanceof OptionSpec option
        && NodeOptions.NAMES.contains(option.longestName());
  }

  private static String arguments(List<ArgSpec> arguments) {
    MarkdownTable table = new MarkdownTable("Argument", "Meaning");
    arguments.forEach(argument -> table.add(syntax(argument), prose(argument.description())));
    return arguments.isEmpty() ? "" : table.toString();
  }

  private static String syntax(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      String shortName = option.names().length > 1 ? code(option.shortestName()) + ", " : "";
      return shortName + code(UsageErrors.synopsis(option));
    }
    return code(argument.paramLabel());
  }

  private static String actions(List<HelpTopics.Topic> actions) {
    MarkdownTable table = new MarkdownTable("Action", "Meaning", "Options");
    for (HelpTopics.Topic action : actions) {
      table.add(
          code((action.action() + " " + action.arguments()).strip()),
          prose(action.description().toArray(String[]::new)),
          action.options().stream().map(MarkdownTable::code).collect(joining(" ")));
    }
    return actions.isEmpty() ? "" : table.toString();
  }

  /** The lines of a help text as one paragraph. An indented line shows a syntax. */
  private static String prose(String... lines) {
    return Arrays.stream(lines)
        .map(line ->
            line.startsWith(" ")
                ? code(line.strip()) + "."
                : CODE.matcher(MARKUP.matcher(line).replaceAll("\\\\$0")).replaceAll("`$0`"))
        .collect(joining(" "));
  }

  private static String block(String language, List<String> lines) {
    return lines.isEmpty()
        ? ""
        : lines.stream()
            .map(String::strip)
            .collect(joining("\n", "\n```" + language + "\n", "\n```\n"));
  }
}
