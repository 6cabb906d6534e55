package io.cartwheel.server.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code cartwheel server}: runs one node until SIGTERM or Ctrl-C. */
@Command(
    name = "server",
    description = {"Run one node.", "SIGTERM or Ctrl-C stops the node cleanly."})
final class ServerCommand implements Callable<Integer> {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Settings in HOCON; docs/reference/settings.md lists them.")
  private String configFile = "";

  @Option(
      names = "-D",
      paramLabel = "key=value",
      description =
          "One setting, as in -Dcartwheel.resp.port=7001. It overrides the environment"
              + " (CARTWHEEL_RESP_PORT), which overrides the file.")
  private List<String> overrides = new ArrayList<>();

  @Option(
      names = "--check",
      description =
          "Test the settings and the files that they name, and exit. It uses no port and no data,"
              + " so the node may be running.")
  private boolean onlyChecks;

  @Option(
      names = "--check-start",
      description =
          "As --check, and test that the ports are free and the data directory is usable.")
  private boolean checksStart;

  private final NodeStarter starter;
  private final SettingsCheck check;

  ServerCommand(NodeStarter starter, SettingsCheck check) {
    this.starter = starter;
    this.check = check;
  }

  /**
   * Starts the node without picocli if the arguments are {@code [--config FILE] [-Dkey=value...]}.
   * Its classes are too old for the JVM's class archive, and would make a start a tenth slower.
   *
   * @return false, having done nothing, for any other arguments
   */
  boolean startIfPlain(List<String> args) {
    boolean hasFile = args.size() >= 2 && args.get(0).equals("--config");
    List<String> rest = args.subList(hasFile ? 2 : 0, args.size());
    if (!rest.stream().allMatch(arg -> arg.startsWith("-D") && arg.length() > 2)) {
      return false;
    }
    starter.start(hasFile ? args.get(1) : "", rest.stream().map(arg -> arg.substring(2)).toList());
    return true;
  }

  @Override
  public Integer call() {
    if (onlyChecks || checksStart) {
      check.print(configFile, overrides, checksStart);
    } else {
      starter.start(configFile, overrides);
    }
    return 0;
  }
}
