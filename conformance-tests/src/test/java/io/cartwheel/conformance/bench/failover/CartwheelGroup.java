package io.cartwheel.conformance.bench.failover;

import io.cartwheel.conformance.bench.server.Console;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.injection.FaultyLinks;
import io.cartwheel.conformance.injection.LinkProxy.Flow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Three nodes with the default settings, their Sentinel ports, and 512 MB of heap each. */
public final class CartwheelGroup extends ReplicaGroup {
  private static final int PEER_PORT_OFFSET = 10_000;

  private final Path launcher;

  /** A node cannot choose the source address of its connections, which {@link Network} needs. */
  private final FaultyLinks peerLinks;

  /**
   * @param launcher {@code deploy/bin/cartwheel}
   */
  public CartwheelGroup(Sandbox sandbox, List<Integer> ports, Path launcher) throws IOException {
    super(sandbox, ports);
    this.launcher = launcher;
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
            "-Dnode.loops=1",
            "-Dresp.port=" + network.serverPort(machine),
            "-Dresp.announce=127.0.0.1:" + network.publicServerPort(machine),
            "-Dsentinel.port=" + network.sentinelPort(machine),
            "-Dsentinel.announce=127.0.0.1:" + network.publicSentinelPort(machine),
            "-Dpeer.announce=" + peerLinks.announced().get(machine),
            "-Dcluster.seeds=" + String.join(",", peerLinks.announced()));
    node.environment()
        .merge(
            "CARTWHEEL_JAVA_OPTS",
            "-Xmx512m " + peerLinks.jvmOption(machine),
            (user, ours) -> ours + " " + user);
    return List.of(node);
  }

  @Override
  boolean isWhole() throws IOException {
    for (int machine = 0; machine < MACHINES; machine++) {
      if (!Console.ask(network.serverPort(machine), "RING OKTOSTOP").startsWith("+OK")) {
        return false;
      }
    }
    return master() >= 0;
  }

  @Override
  boolean waitsForReplica() {
    return false;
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
    super.close();
    peerLinks.close();
  }
}
