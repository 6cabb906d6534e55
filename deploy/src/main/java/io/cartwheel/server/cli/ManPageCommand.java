package io.cartwheel.server.cli;

import io.cartwheel.server.support.Version;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * {@code cartwheel man-page}: prints cartwheel(1) in roff, for the packages. Picocli's own
 * generator writes AsciiDoc, which would make Asciidoctor a requirement of the build.
 */
@Command(name = "man-page", hidden = true, description = "Print the man page.")
final class ManPageCommand implements Callable<Integer> {
  private static final String PAGE =
      """
      .TH CARTWHEEL 1 %s "Cartwheel %s" "User Commands"
      .SH NAME
      cartwheel \\- replicated, durable key-value store that speaks the Redis protocol
      .SH SYNOPSIS
      .B cartwheel
      .IR COMMAND " [" OPTION ...]
      .br
      .B cartwheel
      .BR \\-\\-version " | " \\-\\-help
      .SH DESCRIPTION
      Cartwheel follows the design of Amazon's Dynamo: there is no leader, any node serves any key,
      and reads and writes continue while nodes fail.
      .SH COMMANDS
      %s.SH ENVIRONMENT
      .TP
      .B CARTWHEEL_JAVA_OPTS
      Options for the JVM, such as \\-Xmx4g.
      .TP
      .B CARTWHEEL_CLI_JAVA_OPTS
      The same for the tools alone. In a node's container, they ignore the node's heap and agents.
      .TP
      .BI CARTWHEEL_ SETTING
      A setting of a node, such as CARTWHEEL_RESP_PORT.
      .TP
      .BI CARTWHEEL_CLI_ OPTION
      The default of a connection option: URL, HOST, PORT, USER, TLS, CACERT, CERT or KEY.
      .TP
      .B CARTWHEEL_CLI_MEMBERS
      The members, as HOST:PORT,..., that can stand in for the one in CARTWHEEL_CLI_URL.
      .TP
      .B JAVA_HOME
      The Java to run, version 25 or later. Default: that on the PATH.
      .TP
      .B REDISCLI_AUTH
      The password, for commands that connect to a node.
      .SH FILES
      .TP
      .I /etc/cartwheel/cartwheel.conf
      Settings of the systemd service.
      .TP
      .I /etc/default/cartwheel
      Environment of the service.
      .TP
      .I /var/lib/cartwheel
      Data of the service.
      .SH EXIT STATUS
      0 on success, 2 for wrong usage or settings, 3 if the environment lacks something, otherwise 1.
      .SH SEE ALSO
      .BR redis\\-cli (1),
      and the manual in
      .IR /usr/share/doc/cartwheel .
      """;

  @Option(names = "--date", paramLabel = "DATE", description = "Date of the page. Default: today.")
  private String date = "";

  private final Supplier<CommandLine> model;

  ManPageCommand(Supplier<CommandLine> model) {
    this.model = model;
  }

  @Override
  public Integer call() {
    StringBuilder commands = new StringBuilder();
    HelpTopics topics = new HelpTopics();
    for (CommandLine subcommand : model.get().getSubcommands().values()) {
      if (!subcommand.getCommandSpec().usageMessage().hidden()) {
        describe(subcommand.getCommandSpec(), commands);
        describeUse(subcommand.getCommandName(), topics, commands);
      }
    }
    System.out.print(
        PAGE.formatted(
            date.isEmpty() ? LocalDate.now(ZoneOffset.UTC) : date, Version.current(), commands));
    return 0;
  }

  private static void describe(CommandSpec command, StringBuilder page) {
    page.append(".SS ").append(escaped(command.qualifiedName()));
    page.append(escaped(command.usageMessage().description()));
    for (ArgSpec argument : command.args()) {
      if (!argument.hidden()) {
        page.append(".TP\n.B ")
            .append(
                escaped(
                    argument instanceof OptionSpec option
                        ? UsageErrors.synopsis(option)
                        : argument.paramLabel()))
            .append(escaped(argument.description()));
      }
    }
  }

  private static void describeUse(String command, HelpTopics topics, StringBuilder page) {
    for (HelpTopics.Topic action : topics.actionsOf(command)) {
      page.append(".TP\n.B ").append(escaped(action.synopsis()));
      page.append(escaped(action.description().toArray(String[]::new)));
    }
    page.append(".PP\nExamples:\n.RS\n.nf\n");
    topics.examplesOf(command).forEach(example -> page.append(escaped(example)));
    page.append(".fi\n.RE\n");
  }

  /** One line of roff; {@code \&} keeps a leading dot or quote from being read as a request. */
  private static String escaped(String... lines) {
    return "\\&"
        + String.join(" ", lines).replace("\\", "\\e").replace("-", "\\-").replace('\n', ' ')
        + "\n";
  }
}
