package io.cartwheel.server.cli;

import io.cartwheel.server.migration.file.ScratchNode;
import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.support.Version;
import java.io.PrintStream;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Runs the subcommand that the arguments name. A user's error is one line and an exit code. */
public final class Cli {
  /** Begins the environment variables that give the tools their connection options. */
  public static final String VARIABLE_PREFIX = SettingSources.TOOL_VARIABLE_PREFIX;

  private static final int HELP_COLUMNS = 100;

  /** What the subcommands do with the settings of a node on this machine. */
  public record NodeActions(NodeStarter starter, SettingsCheck check, Salvager salvager) {}

  private final Class<?> main;
  private final NodeActions node;
  private final ScratchNode.Starter scratch;
  private final Supplier<Set<String>> clusterWideSettings;

  /**
   * @param main the class with which a further process of Cartwheel is started
   * @param clusterWideSettings the names of those that must be the same on all nodes
   */
  public Cli(
      Class<?> main,
      NodeActions node,
      ScratchNode.Starter scratch,
      Supplier<Set<String>> clusterWideSettings) {
    this.clusterWideSettings = clusterWideSettings;
    this.main = main;
    this.node = node;
    this.scratch = scratch;
  }

  /** In the order of the help text. */
  private List<Callable<Integer>> subcommands() {
    return List.of(
        new ServerCommand(node.starter, node.check),
        new GatewayCommand(node.starter, node.check),
        new LocalCommand(main),
        new InitCommand(),
        new InstallCommand(),
        new RotateCommand(),
        new RingCommand(),
        new ConfigCommand(),
        new ImportCommand(scratch),
        new ExportCommand(),
        new BackupCommand(),
        new RestoreCommand(),
        new SalvageCommand(node.salvager),
        new DoctorCommand(clusterWideSettings),
        new PreStopCommand(),
        new CompletionCommand(this::everything),
        new ManPageCommand(this::everything));
  }

  /** Returns the exit code. */
  public int run(String... args) throws Exception {
    try {
      return dispatch(List.of(args));
    } catch (ParameterException e) {
      return report(UsageErrors.of(e));
    } catch (InvalidPathException e) {
      return report(UsageErrors.invalidPath(e));
    } catch (UserError e) {
      return report(e);
    }
  }

  private static int report(UserError error) {
    System.err.println("cartwheel: " + error.getMessage());
    return error.exitCode();
  }

  private int dispatch(List<String> args) throws Exception {
    if (args.isEmpty()) {
      printHelp("", List.of(), System.err);
      return UserError.USAGE;
    }
    List<String> rest = args.subList(1, args.size());
    if (args.get(0).equals("server")
        && new ServerCommand(node.starter, node.check).startIfPlain(rest)) {
      return 0;
    }
    String first = args.get(0);
    if (first.equals("--version")) {
      System.out.println("cartwheel " + Version.current() + " (commit " + Version.commit() + ")");
    } else if (first.equals("--help") || first.equals("help") || args.equals(List.of("-h"))) {
      printHelp(rest.isEmpty() ? "" : rest.get(0), rest, System.out);
    } else if (first.equals("-h") && rest.size() == 1) {
      printHelp(annotation(find(rest.get(0))).name(), List.of(), System.out);
    } else {
      List<String> others = new ArrayList<>(args);
      return execute(find(others.remove(indexOfSubcommand(args))), others);
    }
    return 0;
  }

  /** Skips the options before the subcommand, whose values may look like its name. */
  private int indexOfSubcommand(List<String> args) {
    if (!args.get(0).startsWith("-")) {
      return 0;
    }
    for (Callable<Integer> subcommand : subcommands()) {
      String name = annotation(subcommand).name();
      if (args.contains(name)) {
        Map<String, OptionSpec> options = CommandSpec.forAnnotatedObject(subcommand).optionsMap();
        int at = 0;
        while (at < args.size() && args.get(at).startsWith("-")) {
          OptionSpec option = options.get(args.get(at));
          at += option == null ? 1 : 1 + option.arity().min();
        }
        if (at < args.size() && args.get(at).equals(name)) {
          return at;
        }
      }
    }
    return 0;
  }

  /**
   * Whether {@code -h} stands alone. After arguments that describe a job it is a missing host: a
   * script with an unset variable must not take the help for success.
   */
  private static boolean isShortHelp(Callable<Integer> subcommand, List<String> args) {
    int actions =
        subcommand instanceof BackupCommand || subcommand instanceof ConfigCommand ? 1 : 0;
    return !args.isEmpty() && args.size() <= actions + 1 && args.get(args.size() - 1).equals("-h");
  }

  /** Builds the model of this subcommand only, because each model takes time. */
  private int execute(Callable<Integer> subcommand, List<String> args) throws Exception {
    if (isShortHelp(subcommand, args)) {
      printHelp(annotation(subcommand).name(), args, System.out);
      return 0;
    }
    CommandSpec command = withHelp(CommandSpec.forAnnotatedObject(subcommand));
    // Keys, paths and passwords may begin with @ or a dash, and the last of a repeated option wins.
    CommandLine parser =
        new CommandLine(command)
            .setExpandAtFiles(false)
            .setAllowOptionsAsOptionParameters(true)
            .setOverwrittenOptionsAllowed(true)
            // Otherwise -host would name the host "ost".
            .setPosixClusteredShortOptionsAllowed(!connects(command));
    ParseResult parsed = parser.parseArgs(args.toArray(String[]::new));
    if (!parsed.isUsageHelpRequested()) {
      int code = subcommand.call();
      if (code == 0 && connects(command) && System.out.checkError()) {
        throw new UserError(UserError.OTHER, "cannot write to standard output");
      }
      return code;
    }
    int shortHelp = args.indexOf("-h");
    if (!args.contains("--help") && shortHelp >= 0 && shortHelp < args.size() - 1) {
      throw UserError.usage(command.name() + " takes no host; -h alone prints its help");
    }
    // Picocli overlooks wrong arguments once it has seen -h, even as the first letter of -host.
    for (String argument : args) {
      if (argument.equals("-h") || argument.equals("--help")) {
        break;
      }
      if (argument.startsWith("-h") || parsed.unmatched().contains(argument)) {
        throw UsageErrors.unknown(argument, parser.getCommandSpec());
      }
    }
    printHelp(parser.getCommandName(), args, System.out);
    return 0;
  }

  private Callable<Integer> find(String name) {
    List<String> allowed = new ArrayList<>();
    for (Callable<Integer> subcommand : subcommands()) {
      Command command = annotation(subcommand);
      if (command.name().equals(name)) {
        return subcommand;
      }
      if (!command.hidden()) {
        allowed.add(command.name());
      }
    }
    // What follows the name in --option=value may be a password.
    String typed = name.replaceFirst("(?s)=.*", "");
    allowed.addAll(List.of("--version", "--help"));
    throw UserError.usage("unknown command '" + typed + "'; " + Typos.advice(typed, allowed));
  }

  private static Command annotation(Callable<Integer> subcommand) {
    return subcommand.getClass().getAnnotation(Command.class);
  }

  /** The model of all commands, for help, the man page, completion and the manual. */
  CommandLine everything() {
    CommandSpec root = CommandSpec.create().name("cartwheel");
    root.addOption(
        OptionSpec.builder("--version")
            .versionHelp(true)
            .description("Print the version and the commit.")
            .build());
    root.usageMessage()
        .description("Cartwheel: Amazon's Dynamo behind a Redis face.")
        .commandListHeading("%ncommands:%n")
        .footer(
            "",
            "cartwheel COMMAND --help describes a command, with examples.",
            "CARTWHEEL_JAVA_OPTS adds options for the JVM, such as -Xmx4g.",
            "Exit codes: 0; 2 wrong usage or settings; 3 the environment lacks something; 1 otherwise.");
    CommandLine model = new CommandLine(withHelp(root));
    HelpTopics topics = new HelpTopics();
    for (Callable<Integer> subcommand : subcommands()) {
      CommandSpec command = withHelp(CommandSpec.forAnnotatedObject(subcommand));
      topics.addTo(command);
      model.addSubcommand(command);
    }
    return model;
  }

  private static CommandSpec withLayout(CommandSpec command) {
    command
        .usageMessage()
        .synopsisHeading("usage: ")
        .descriptionHeading("%n")
        .parameterListHeading("%n")
        .optionListHeading("%n")
        .sortOptions(false)
        .sortSynopsis(false)
        .width(HELP_COLUMNS);
    return command;
  }

  private static CommandSpec withHelp(CommandSpec command) {
    OptionSpec.Builder help =
        connects(command) ? OptionSpec.builder("--help") : OptionSpec.builder("-h", "--help");
    return withLayout(command)
        .addOption(help.usageHelp(true).description("Print this help.").build());
  }

  /** Whether the command has {@link NodeOptions}. */
  static boolean connects(CommandSpec command) {
    return command.optionsMap().containsKey("--host");
  }

  /**
   * Prints the help of a subcommand, or of the action that its arguments name, or the overview if
   * there is no subcommand of that name.
   */
  private void printHelp(String name, List<String> args, PrintStream out) {
    CommandLine all = everything();
    CommandLine command = all.getSubcommands().getOrDefault(name, all);
    new HelpTopics()
        .actionIn(name, args)
        .map(action ->
            new CommandLine(withLayout(HelpTopics.modelOf(action, command.getCommandSpec()))))
        .orElse(command)
        // Shows --port PORT instead of --port=PORT; the parser takes both.
        .setSeparator(" ")
        .usage(out, Ansi.AUTO);
  }
}
