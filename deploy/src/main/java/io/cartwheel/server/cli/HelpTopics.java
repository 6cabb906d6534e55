package io.cartwheel.server.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The examples of each command, and the help of its <em>actions</em>, such as {@code ring join} or
 * {@code backup list}. The parser takes an action for a plain word, so that options can stand
 * anywhere and keys stay keys; that is why {@code help.conf} describes them.
 */
@NullMarked
final class HelpTopics {
  /**
   * @param action empty for the command itself
   * @param description its first item is the summary
   * @param options those of the command that apply to the action, apart from connection options
   */
  record Topic(
      String command,
      String action,
      String arguments,
      List<String> description,
      List<String> options,
      List<String> examples) {
    private static Topic of(Config entry) {
      String[] words = entry.getString("topic").split(" ", 2);
      return new Topic(
          words[0],
          words.length == 2 ? words[1] : "",
          entry.getString("arguments"),
          entry.getStringList("description"),
          entry.getStringList("options"),
          entry.getStringList("examples"));
    }

    String synopsis() {
      return String.join(" ", "cartwheel", command, action, arguments).strip();
    }
  }

  private final List<Topic> topics;

  HelpTopics() {
    Config file =
        ConfigFactory.parseResources(
            HelpTopics.class, "help.conf", ConfigParseOptions.defaults().setAllowMissing(false));
    topics =
        file.getConfigList("topics").stream()
            .map(entry -> Topic.of(entry.withFallback(file.getConfig("defaults"))))
            .toList();
  }

  List<Topic> actionsOf(String command) {
    return topics.stream()
        .filter(topic -> topic.command.equals(command) && !topic.action.isEmpty())
        .toList();
  }

  List<String> examplesOf(String command) {
    return topics.stream()
        .filter(topic -> topic.command.equals(command) && topic.action.isEmpty())
        .flatMap(topic -> topic.examples.stream())
        .toList();
  }

  /** The first action of the command that the arguments name. */
  Optional<Topic> actionIn(String command, List<String> arguments) {
    return arguments.stream()
        .flatMap(word ->
            actionsOf(command).stream().filter(topic -> topic.action.equalsIgnoreCase(word)))
        .findFirst();
  }

  /** Ends the command's help with its actions and its examples. */
  void addTo(CommandSpec command) {
    List<String> footer = new ArrayList<>();
    List<Topic> actions = actionsOf(command.name());
    if (!actions.isEmpty()) {
      footer.add("%nactions (cartwheel " + command.name() + " ACTION --help describes one):");
      actions.forEach(
          topic -> footer.add("  %-13s %s".formatted(topic.action, topic.description.getFirst())));
    }
    footer.addAll(section(examplesOf(command.name())));
    command.usageMessage().footer(footer.toArray(String[]::new));
  }

  /** A model that serves only to print the action's help. */
  static CommandSpec modelOf(Topic action, CommandSpec command) {
    CommandSpec model = CommandSpec.create();
    command.options().stream()
        .filter(option -> action.options.contains(option.longestName()))
        .forEach(option -> model.addOption(OptionSpec.builder(option).build()));
    List<String> footer = section(action.examples);
    if (command.optionsMap().containsKey("--host")) {
      footer.add("%ncartwheel " + action.command + " --help lists the connection options.");
    }
    model
        .usageMessage()
        .customSynopsis(action.synopsis() + (model.options().isEmpty() ? "" : " [OPTION...]"))
        .description(action.description.toArray(String[]::new))
        .footer(footer.toArray(String[]::new));
    return model;
  }

  private static List<String> section(List<String> examples) {
    List<String> lines = new ArrayList<>(examples.isEmpty() ? List.of() : List.of("%nexamples:"));
    examples.forEach(example -> lines.add("  " + example));
    return lines;
  }
}
