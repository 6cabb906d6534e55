package io.cartwheel.server.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code cartwheel gateway}: runs a node without data until SIGTERM or Ctrl-C. */
@Command(
    name = "gateway",
    description = {
      "Run a gateway on an application's machine.",
      "It looks like one Redis, stores nothing, and goes on when a member fails. It needs the cluster's name and secret: set CARTWHEEL_CLUSTER_NAME and CARTWHEEL_CLUSTER_SECRET, or use --config."
    })
@NullMarked
final class GatewayCommand implements Callable<Integer> {
  @Option(
      names = "--seeds",
      paramLabel = "HOST:PORT,...",
      description =
          "Peer addresses of some members, such as 10.0.0.1:16379. Default: cluster.seeds.")
  private @Nullable String seeds;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      converter = WholeNumber.Port.class,
      description = "Port for clients, on loopback; HTTP uses this + 2000. Default: 6379.")
  private @Nullable Integer port;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Settings in HOCON, as for a node.")
  private String configFile = "";

  @Option(
      names = "-D",
      paramLabel = "key=value",
      description = "One setting, as in -Dcartwheel.cluster.name=production.")
  private List<String> overrides = new ArrayList<>();

  @Option(
      names = "--check",
      description =
          "Test the settings and the files that they name, and exit. It uses no port, so the gateway may be running.")
  private boolean onlyChecks;

  @Option(names = "--check-start", description = "As --check, and test that the ports are free.")
  private boolean checksStart;

  private final NodeStarter starter;
  private final SettingsCheck check;

  GatewayCommand(NodeStarter starter, SettingsCheck check) {
    this.starter = starter;
    this.check = check;
  }

  @Override
  public Integer call() {
    List<String> settings = new ArrayList<>(overrides);
    settings.add("node.role=gateway");
    if (seeds != null) {
      settings.add("cluster.seeds=" + seeds);
    }
    if (port != null) {
      settings.add("resp.port=" + port);
    }
    if (onlyChecks || checksStart) {
      check.print(configFile, settings, checksStart);
    } else {
      starter.start(configFile, settings);
    }
    return 0;
  }
}
