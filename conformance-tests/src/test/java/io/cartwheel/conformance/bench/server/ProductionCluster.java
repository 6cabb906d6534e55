package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * Nodes of {@code cartwheel server} with the default settings and a heap of 4 GB. They inherit
 * {@code JAVA_HOME} and {@code CARTWHEEL_JAVA_OPTS}, which can choose another JDK, collector or
 * heap.
 */
public final class ProductionCluster implements AutoCloseable {
  private static final int PEER_PORT_OFFSET = 10_000;

  private final Path command;
  private final Startup startup;
  private final Path directory;
  private final List<Integer> ports;
  private final Map<Integer, Process> nodes = new ConcurrentHashMap<>();
  private final List<Path> jvmLogs = new CopyOnWriteArrayList<>();

  private ProductionCluster(Path command, Startup startup, Path directory, int size) {
    this.command = command;
    this.startup = startup;
    this.directory = directory;
    this.ports = FreePorts.row(size);
  }

  static ProductionCluster start(Path command, Startup startup, Path directory, int size)
      throws IOException {
    ProductionCluster cluster = new ProductionCluster(command, startup, directory, size);
    try {
      for (int port : cluster.ports) {
        cluster.start(port);
      }
      for (int port : cluster.ports) {
        cluster.awaitServing(port);
      }
    } catch (IOException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  /** Starts a node, on its data if it has run before. */
  public void start(int port) throws IOException {
    String seeds =
        ports.stream()
            .map(seed -> "127.0.0.1:" + (seed + PEER_PORT_OFFSET))
            .collect(Collectors.joining(","));
    ProcessBuilder builder =
        new ProcessBuilder(
                command.toString(),
                "server",
                "-Dresp.port=" + port,
                "-Dnode.data-dir=data-" + port,
                "-Dcluster.seeds=" + seeds)
            .directory(directory.toFile());
    String log = "jvm-" + jvmLogs.size() + ".log";
    jvmLogs.add(directory.resolve(log));
    builder
        .environment()
        .merge(
            "CARTWHEEL_JAVA_OPTS",
            "-Xmx4g " + JvmLog.options(log),
            (user, ours) -> ours + " " + user);
    nodes.put(port, startup.start(builder, printed(port)));
  }

  public void awaitServing(int port) throws IOException {
    startup.await(
        nodes.get(port),
        printed(port),
        () -> Startup.isListening(port) && Console.ask(port, "SET ready yes").startsWith("+OK"));
  }

  private Path printed(int port) {
    return directory.resolve("printed-" + port);
  }

  /** {@code kill -9}; returns once the process has ended. */
  public void kill(int port) {
    nodes.get(port).destroyForcibly().onExit().join();
  }

  public List<Integer> ports() {
    return ports;
  }

  /** A view of the processes that have these ports now. */
  public Servers servers(List<Integer> chosen) {
    return new Servers(
        chosen,
        chosen.stream().map(port -> nodes.get(port).toHandle()).toList(),
        directory,
        () -> {});
  }

  /** Of all processes so far, also the killed ones. */
  public JvmLog jvmLog() throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path log : jvmLogs) {
      text.append(Files.readString(log)).append('\n');
    }
    return new JvmLog(text.toString());
  }

  @Override
  public void close() {
    nodes.keySet().forEach(this::kill);
    nodes.values().forEach(node -> startup.end(node, directory));
  }
}
