package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Three nodes and a spare, which are started and killed one by one. Their heaps are small, and they
 * read past the system's cache, so most of their data is uncached.
 */
@NullMarked
public final class OperatedCluster implements AutoCloseable {
  public static final int FOUNDERS = 3;

  /** The limit of each procedure. */
  public static final long PATIENCE_MILLIS = TimeUnit.HOURS.toMillis(6);

  private static final int PEER_PORT_OFFSET = 10_000;
  private static final long POLL_MILLIS = 200;

  private final Path command;
  private final Startup startup;
  private final Path directory;
  private final List<Integer> ports = FreePorts.row(FOUNDERS + 1);
  private final Map<Integer, Process> running = new TreeMap<>();

  private OperatedCluster(Path command, Startup startup, Path directory) {
    this.command = command;
    this.startup = startup;
    this.directory = directory;
  }

  static OperatedCluster start(Path command, Startup startup, Path directory) throws IOException {
    OperatedCluster cluster = new OperatedCluster(command, startup, directory);
    try {
      for (int node = 0; node < FOUNDERS; node++) {
        cluster.startNode(node);
      }
      cluster.awaitWhole();
      return cluster;
    } catch (IOException e) {
      cluster.close();
      throw e;
    }
  }

  public int port(int node) {
    return ports.get(node);
  }

  /** Returns once the node listens. */
  public void startNode(int node) throws IOException {
    String seeds =
        ports.stream()
            .limit(FOUNDERS)
            .map(port -> "127.0.0.1:" + (port + PEER_PORT_OFFSET))
            .collect(Collectors.joining(","));
    ProcessBuilder builder =
        new ProcessBuilder(
            command.toString(),
            "server",
            "-Dnode.name=n" + node,
            "-Dresp.port=" + port(node),
            "-Dnode.data-dir=" + dataOf(node),
            "-Dnode.loops=" + loops(),
            "-Dcluster.seeds=" + seeds,
            "-Dstorage.rocksdb.direct-reads=yes");
    builder
        .environment()
        .merge("CARTWHEEL_JAVA_OPTS", "-Xmx512m", (user, ours) -> ours + " " + user);
    Path printed = directory.resolve("printed-" + node);
    Process process = startup.start(builder, printed);
    running.put(node, process);
    startup.await(process, printed, () -> Startup.isListening(port(node)));
  }

  /** The event loops of each node. */
  public static int loops() {
    return Math.max(1, (Runtime.getRuntime().availableProcessors() - 1) / FOUNDERS);
  }

  public void kill(int node) {
    running.remove(node).destroyForcibly().onExit().join();
  }

  public void deleteData(int node) {
    Sandbox.delete(dataOf(node).toFile());
  }

  private Path dataOf(int node) {
    return directory.resolve("data-" + node);
  }

  /** Starts the spare, and stages its join. */
  public void planJoin() throws IOException {
    startNode(FOUNDERS);
    await(() -> Console.ask(port(0), "RING JOIN n" + FOUNDERS).startsWith("+OK"));
  }

  /** Returns once the spare has all its partitions. */
  public void commitJoin() throws IOException {
    Console.expectOk(port(0), "RING COMMIT");
    await(() -> Console.info(port(FOUNDERS), "ring", "stream_bytes") > 0);
    awaitWhole();
  }

  /** Returns once all running nodes are in sync, and any of them could be stopped. */
  public void awaitWhole() throws IOException {
    for (int node : running.keySet()) {
      await(
          () ->
              Console.ask(port(node), "RING OKTOSTOP").startsWith("+OK")
                  && Console.info(port(node), "ring", "ring_partitions_not_current") == 0);
    }
  }

  /** Runs a command of {@code cartwheel} against the first node. */
  public void runTool(String... words) throws IOException {
    List<String> all = new ArrayList<>(List.of(command.toString()));
    all.addAll(List.of(words));
    all.addAll(List.of("--port", Integer.toString(port(0))));
    startup.sandbox().run(all, PATIENCE_MILLIS);
  }

  private void await(Startup.Condition condition) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
    while (!condition.holds()) {
      if (!running.values().stream().allMatch(Process::isAlive)) {
        throw new IOException("a node has died");
      } else if (System.nanoTime() - deadline > 0) {
        throw new IOException("the cluster does not settle");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::kill);
    Sandbox.delete(directory.toFile());
  }
}
