package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Starts what is to be measured, on free ports of this machine. */
public final class Launcher {
  private static final Pattern NODE = Pattern.compile("(?m)^node \\d+: port (\\d+), pid (\\d+)$");
  private static final String READY = "Ctrl-C stops all nodes.";
  private static final String FSYNC = "CARTWHEEL_KEYSPACES_DEFAULT_FSYNC";
  private static final String ENGINE = "CARTWHEEL_STORAGE_ENGINE";
  private static final String INFINISPAN_READY = "All nodes own all keys.";

  /** The program, if {@code deploy/bin/bench} has found it. */
  private static final String KVROCKS = System.getProperty("cartwheel-kvrocks", "");

  private static final int PEER_PORT_OFFSET = 10_000;
  private static final long START_SECONDS = 120;
  private static final long BUILD_MILLIS = TimeUnit.MINUTES.toMillis(20);
  private static final long POLL_MILLIS = 10;

  private final Sandbox sandbox;
  private final Path command;
  private final Consumer<String> progress;
  private boolean isBuilt;

  /**
   * @param home the checkout whose Cartwheel is started
   * @param progress is told of each start
   */
  public Launcher(Sandbox sandbox, Path home, Consumer<String> progress) {
    this.sandbox = sandbox;
    this.progress = progress;
    this.command = home.resolve("deploy").resolve("bin").resolve("cartwheel");
  }

  /**
   * Returns once it serves.
   *
   * @throws IOException where it does not
   */
  public Servers start(Deployment deployment) throws IOException {
    progress.accept(deployment.name() + " starts");
    if (deployment.equals(Deployment.INFINISPAN)) {
      return infinispan(deployment.nodes());
    }
    if (deployment.equals(Deployment.KVROCKS)) {
      return kvrocks();
    }
    return deployment.isRedis() ? redis(deployment.fsync()) : cluster(deployment);
  }

  public static boolean hasKvrocks() {
    return !KVROCKS.isEmpty();
  }

  /** As {@link #start}, with {@code --tls}; the certificates are in {@code cluster/tls}. */
  public Servers startWithTls(Deployment deployment) throws IOException {
    progress.accept(deployment.name() + " starts with TLS");
    return cluster(deployment, "--tls");
  }

  /** How long {@code cartwheel server} takes without data until it has acknowledged a write. */
  public long millisToFirstWrite() throws IOException {
    build();
    int port = FreePorts.row(1).get(0);
    Path directory = sandbox.newDirectory();
    Path printed = directory.resolve("printed");
    ProcessBuilder builder =
        new ProcessBuilder(
            command.toString(),
            "server",
            "-Dresp.port=" + port,
            "-Dnode.data-dir=" + directory.resolve("data"));
    long begunNanos = System.nanoTime();
    Process server = start(builder, printed);
    await(
        server,
        printed,
        () -> isListening(port) && Console.ask(port, "SET key value").startsWith("+OK"));
    long nanos = System.nanoTime() - begunNanos;
    end(server, directory);
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  private void build() throws IOException {
    if (!isBuilt) {
      // Every command builds what is missing, which may take longer than a start.
      sandbox.run(List.of(command.toString(), "--version"), BUILD_MILLIS);
      isBuilt = true;
    }
  }

  /** {@code cartwheel local}, as a user starts it. */
  private Servers cluster(Deployment deployment, String... options) throws IOException {
    build();
    int port = FreePorts.row(deployment.nodes()).get(0);
    Path directory = sandbox.newDirectory();
    ProcessBuilder builder =
        new ProcessBuilder(
            command.toString(),
            "local",
            "--nodes",
            Integer.toString(deployment.nodes()),
            "--port",
            Integer.toString(port),
            "--dir",
            directory.resolve("cluster").toString());
    builder.command().addAll(List.of(options));
    builder.environment().put(FSYNC, deployment.fsync());
    if (!deployment.engine().isEmpty()) {
      builder.environment().put(ENGINE, deployment.engine());
    }
    deployment
        .settings()
        .forEach((setting, value) -> builder.environment().put(variable(setting), value));
    Path printed = directory.resolve("printed");
    Process local = start(builder, printed);
    await(local, printed, () -> Files.readString(printed).contains(READY));
    List<Integer> ports = new ArrayList<>();
    List<ProcessHandle> nodes = new ArrayList<>();
    NODE.matcher(Files.readString(printed))
        .results()
        .forEach(
            node -> {
              ports.add(Integer.valueOf(node.group(1)));
              nodes.add(ProcessHandle.of(Long.parseLong(node.group(2))).orElseThrow());
            });
    return new Servers(ports, nodes, directory, () -> end(local, directory));
  }

  private static String variable(String setting) {
    return "CARTWHEEL_" + setting.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
  }

  /** With the heap and the collector of the nodes of {@code cartwheel local}. */
  private Servers infinispan(int count) throws IOException {
    List<Integer> ports = FreePorts.row(count);
    String all =
        ports.stream()
            .map(port -> "127.0.0.1[" + (port + PEER_PORT_OFFSET) + "]")
            .collect(Collectors.joining(","));
    Path directory = sandbox.newDirectory();
    List<Process> nodes = new ArrayList<>();
    Runnable end = () -> nodes.forEach(node -> end(node, directory));
    try {
      for (int port : ports) {
        ProcessBuilder builder =
            new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "-Djava.net.preferIPv4Stack=true",
                "-cp",
                System.getProperty("cartwheel-peers-class-path", ""),
                "InfinispanNode",
                Integer.toString(port),
                Integer.toString(port + PEER_PORT_OFFSET),
                all);
        Path printed = directory.resolve("printed-" + port);
        Process node = start(builder, printed);
        nodes.add(node);
        // One after the other: nodes that start together may each found a cluster.
        await(node, printed, () -> isListening(port));
      }
      for (int i = 0; i < count; i++) {
        Path printed = directory.resolve("printed-" + ports.get(i));
        await(nodes.get(i), printed, () -> Files.readString(printed).contains(INFINISPAN_READY));
      }
    } catch (IOException e) {
      end.run();
      throw e;
    }
    return new Servers(ports, nodes.stream().map(Process::toHandle).toList(), directory, end);
  }

  private Servers redis(String fsync) throws IOException {
    int port = FreePorts.row(1).get(0);
    Path directory = sandbox.newDirectory();
    List<String> words =
        new ArrayList<>(
            List.of("redis-server", "--port", Integer.toString(port), "--bind", "127.0.0.1"));
    words.addAll(List.of("--save", "", "--dir", directory.toString()));
    if (!fsync.equals(Deployment.NO_LOG)) {
      words.addAll(List.of("--appendonly", "yes", "--appendfsync", fsync));
    }
    return single(words, port, directory);
  }

  /** With one worker for each core. */
  private Servers kvrocks() throws IOException {
    int port = FreePorts.row(1).get(0);
    Path directory = sandbox.newDirectory();
    String workers = Integer.toString(Runtime.getRuntime().availableProcessors());
    List<String> words =
        new ArrayList<>(List.of(KVROCKS, "--port", Integer.toString(port), "--bind", "127.0.0.1"));
    words.addAll(
        List.of("--dir", directory.toString(), "--workers", workers, "--log-dir", "stdout"));
    return single(words, port, directory);
  }

  private Servers single(List<String> words, int port, Path directory) throws IOException {
    Path printed = directory.resolve("printed");
    Process server = start(new ProcessBuilder(words), printed);
    await(server, printed, () -> isListening(port));
    return new Servers(
        List.of(port), List.of(server.toHandle()), directory, () -> end(server, directory));
  }

  private Process start(ProcessBuilder builder, Path printed) throws IOException {
    return sandbox.start(builder.redirectErrorStream(true).redirectOutput(printed.toFile()));
  }

  private void end(Process process, Path directory) {
    sandbox.end(process);
    Sandbox.delete(directory.toFile());
  }

  /** What may take a while to become true. */
  private interface Condition {
    boolean holds() throws IOException;
  }

  private void await(Process process, Path printed, Condition isReady) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (!isReady.holds()) {
      if (!process.isAlive() || System.nanoTime() > deadline) {
        // Without the indented lines of a stack trace, its last line is the cause.
        String text = Files.readString(printed).replaceAll("\n\t.*", "").strip();
        end(process, printed.getParent());
        throw new IOException(
            "a server does not start: " + text.substring(text.lastIndexOf('\n') + 1));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
  }

  private static boolean isListening(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
