package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Nodes with the heap and the event loops of {@code cartwheel local}, which reach each other
 * through {@link SlowLinks}. Clients connect directly.
 *
 * @param command {@code deploy/bin/cartwheel}
 */
record DistantCluster(Path command, Startup startup, SlowLinks links) {
  private static final int PEER_PORT_OFFSET = 10_000;

  /** One of those that {@link FreePorts} checks, and that a node does not use unless asked to. */
  private static final int LINK_PORT_OFFSET = 5_000;

  /** Returns once all nodes are in sync. */
  Servers start(int size, Map<String, String> environment, Path directory) throws IOException {
    List<Integer> ports = FreePorts.row(size);
    List<Runnable> ends = new ArrayList<>();
    List<Process> nodes = new ArrayList<>();
    try {
      ports.forEach(port -> ends.add(links.open(port + LINK_PORT_OFFSET, port + PEER_PORT_OFFSET)));
      for (int port : ports) {
        ProcessBuilder builder = node(port, ports);
        builder.directory(directory.toFile()).environment().putAll(environment);
        Path printed = directory.resolve("printed-" + port);
        Process node = startup.start(builder, printed);
        nodes.add(node);
        ends.add(() -> startup.sandbox().end(node));
        // One by one: otherwise each launcher would build a checkout that has changed.
        startup.await(node, printed, () -> Files.size(printed) > 0);
      }
      for (int i = 0; i < ports.size(); i++) {
        int port = ports.get(i);
        startup.await(
            nodes.get(i),
            directory.resolve("printed-" + port),
            () -> takesWrites(port) && isInSync(port));
      }
    } catch (IOException | RuntimeException e) {
      ends.forEach(Runnable::run);
      throw e;
    }
    ends.add(() -> Sandbox.delete(directory.toFile()));
    return new Servers(
        ports,
        nodes.stream().map(Process::toHandle).toList(),
        directory,
        () -> ends.forEach(Runnable::run));
  }

  private ProcessBuilder node(int port, List<Integer> all) {
    int loops = Math.max(1, (Runtime.getRuntime().availableProcessors() - 1) / all.size());
    ProcessBuilder builder =
        new ProcessBuilder(
            command.toString(),
            "server",
            "-Dresp.port=" + port,
            "-Dnode.data-dir=data-" + port,
            "-Dnode.loops=" + loops,
            "-Dpeer.announce=" + linkTo(port),
            "-Dcluster.seeds=" + seeds(all));
    builder
        .environment()
        .merge("CARTWHEEL_JAVA_OPTS", "-Xmx512m", (user, ours) -> ours + " " + user);
    return builder;
  }

  private static String seeds(List<Integer> members) {
    return members.stream().map(DistantCluster::linkTo).collect(Collectors.joining(","));
  }

  private static String linkTo(int port) {
    return "127.0.0.1:" + (port + LINK_PORT_OFFSET);
  }

  private static boolean takesWrites(int port) throws IOException {
    return Startup.isListening(port) && Console.ask(port, "SET ready yes").startsWith("+OK");
  }

  private static boolean isInSync(int port) throws IOException {
    return Console.info(port, "ring", "ring_partitions_not_current") == 0;
  }
}
