package io.cartwheel.conformance.bench.failover;

import static java.util.stream.Collectors.joining;

import io.cartwheel.conformance.bench.server.Console;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.injection.FaultyLinks;
import io.cartwheel.conformance.injection.LinkProxy.Flow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three members with their Sentinel ports, and 512 MB of heap each. */
public final class CartwheelGroup extends ReplicaGroup {
  private static final int PEER_PORT_OFFSET = 10_000;
  private static final long INIT_MILLIS = TimeUnit.MINUTES.toMillis(2);

  /** The settings of the nodes. */
  public enum Setup {
    /** Eventual keys, with one event loop. */
    DEFAULTS,
    /**
     * The files of {@code cartwheel init}. The password is off, and members serve the benchmark's
     * own questions without TLS.
     */
    RECOMMENDED
  }

  private final Path launcher;
  private final Setup setup;
  private final List<Integer> gatewayPorts;
  private final List<Process> gateways = new ArrayList<>();

  /** A node cannot choose the source address of its connections, which {@link Network} needs. */
  private final FaultyLinks peerLinks;

  /**
   * @param launcher {@code deploy/bin/cartwheel}
   * @param gatewayPorts one for each machine; empty if the clients ask the Sentinels instead
   */
  public CartwheelGroup(
      Sandbox sandbox, List<Integer> ports, Path launcher, List<Integer> gatewayPorts, Setup setup)
      throws IOException {
    super(sandbox, ports);
    this.launcher = launcher;
    this.setup = setup;
    this.gatewayPorts = gatewayPorts;
    List<Integer> peerPorts = ports.stream().map(port -> port + PEER_PORT_OFFSET).toList();
    peerLinks = new FaultyLinks(peerPorts, directory);
  }

  @Override
  List<ProcessBuilder> programs(int machine) {
    ProcessBuilder node =
        new ProcessBuilder(
            launcher.toString(),
            "server",
            "-Dnode.data-dir=" + directory.resolve("data-" + machine),
            "-Dresp.port=" + network.serverPort(machine),
            "-Dresp.announce=127.0.0.1:" + network.publicServerPort(machine),
            "-Dsentinel.port=" + network.sentinelPort(machine),
            "-Dsentinel.announce=127.0.0.1:" + network.publicSentinelPort(machine),
            "-Dpeer.announce=" + peerLinks.announced().get(machine),
            "-Dcluster.seeds=" + String.join(",", peerLinks.announced()));
    if (setup == Setup.DEFAULTS) {
      node.command()
          .addAll(
              List.of(
                  "-Dnode.loops=1",
                  "-Dkeyspaces.default.conflicts=siblings",
                  "-Dkeyspaces.default.fsync=everysec"));
    } else {
      useInitFile(node, peerLinks.hosts().get(machine) + "/cartwheel.conf");
      node.command().add("-Dtls-port=0");
      Stream.of("peer", "resp", "http")
          .forEach(name -> node.command().add("-D" + name + ".bind=127.0.0.1"));
    }
    return List.of(on(machine, node));
  }

  /**
   * A gateway belongs to the application: like that, it is cut off with its machine, but never
   * killed or paused.
   */
  @Override
  public void start() throws IOException {
    if (setup == Setup.RECOMMENDED) {
      writeInitFiles();
    }
    super.start();
    for (int machine = 0; machine < gatewayPorts.size(); machine++) {
      ProcessBuilder gateway =
          new ProcessBuilder(
              launcher.toString(),
              "gateway",
              "--port",
              gatewayPorts.get(machine).toString(),
              "--seeds",
              String.join(",", peerLinks.announced()));
      if (setup == Setup.RECOMMENDED) {
        useInitFile(gateway, "127.0.0.1-" + gatewayPorts.get(machine) + "/gateway.conf");
      }
      gateway
          .redirectErrorStream(true)
          .redirectOutput(directory.resolve("gateway-" + machine).toFile());
      gateways.add(sandbox.start(on(machine, gateway)));
    }
  }

  private void writeInitFiles() throws IOException {
    String members =
        IntStream.range(0, MACHINES)
            .mapToObj(machine -> peerLinks.hosts().get(machine) + ":" + network.serverPort(machine))
            .collect(joining(","));
    sandbox.run(
        List.of(
            launcher.toString(),
            "init",
            "--members=" + members,
            "--gateways="
                + gatewayPorts.stream().map(port -> "127.0.0.1:" + port).collect(joining(",")),
            "--out=" + directory.resolve("init")),
        INIT_MILLIS);
  }

  private void useInitFile(ProcessBuilder node, String file) {
    Path config = directory.resolve("init").resolve(file);
    node.command().addAll(List.of("--config", config.toString(), "-Drequirepass="));
  }

  private ProcessBuilder on(int machine, ProcessBuilder node) {
    node.environment()
        .merge(
            "CARTWHEEL_JAVA_OPTS",
            "-Xmx512m " + peerLinks.jvmOption(machine),
            (user, ours) -> ours + " " + user);
    return node;
  }

  @Override
  boolean isWhole() throws IOException {
    for (int machine = 0; machine < MACHINES; machine++) {
      if (!Console.ask(network.serverPort(machine), "RING OKTOSTOP").startsWith("+OK")) {
        return false;
      }
    }
    for (int port : gatewayPorts) {
      if (!Console.ask(port, "EXISTS any").startsWith(":")) {
        return false;
      }
    }
    return master() >= 0;
  }

  @Override
  Client connect(int machine) {
    return gatewayPorts.isEmpty()
        ? Client.throughSentinels(network, machine, false)
        : Client.atGateway(gatewayPorts.get(machine));
  }

  @Override
  void isolate(int machine) {
    super.isolate(machine);
    IntStream.range(0, MACHINES)
        .filter(other -> other != machine)
        .forEach(other -> peerLinks.bothWays(machine, other, Flow.LOST));
  }

  @Override
  void heal() {
    super.heal();
    peerLinks.heal();
  }

  @Override
  public void close() {
    gateways.forEach(Process::destroyForcibly);
    gateways.forEach(sandbox::end);
    super.close();
    peerLinks.close();
  }
}
