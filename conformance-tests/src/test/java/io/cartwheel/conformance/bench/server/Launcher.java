package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Starts what is to be measured, on free ports of this machine. */
public final class Launcher {
  private static final Pattern NODE = Pattern.compile("(?m)^node \\d+: port (\\d+), pid (\\d+)$");
  private static final String READY = "Ctrl-C stops all nodes.";
  private static final String FSYNC = "CARTWHEEL_KEYSPACES_DEFAULT_FSYNC";
  private static final String ENGINE = "CARTWHEEL_STORAGE_ENGINE";

  private static final long BUILD_MILLIS = TimeUnit.MINUTES.toMillis(20);

  private final Sandbox sandbox;
  private final Startup startup;
  private final Path command;
  private final Consumer<String> progress;
  private final SlowLinks links;
  private boolean isBuilt;

  public Launcher(Sandbox sandbox, Path home, Consumer<String> progress) {
    this(sandbox, home, progress, null);
  }

  /**
   * @param home the checkout whose Cartwheel is started
   * @param progress is told of each start
   * @param links between the nodes that {@link #start} starts; null for direct ones
   */
  public Launcher(Sandbox sandbox, Path home, Consumer<String> progress, SlowLinks links) {
    this.links = links;
    this.sandbox = sandbox;
    this.startup = new Startup(sandbox);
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
    if (!deployment.isCartwheel()) {
      return new OtherServers(sandbox, startup).start(deployment);
    }
    if (links == null || deployment.nodes() == 1) {
      return cluster(deployment);
    }
    build();
    return new DistantCluster(command.toAbsolutePath(), startup, links)
        .start(deployment.nodes(), environment(deployment), sandbox.newDirectory());
  }

  /** Runs {@code cartwheel init}, and returns once all its nodes serve. */
  public InitCluster startFromInit(int members, int gateways, List<String> initOptions)
      throws IOException {
    progress.accept("the cluster from init starts");
    build();
    InitCluster cluster = new InitCluster(command, startup, links, members, gateways);
    initOptions.forEach(cluster::addInitOption);
    cluster.start();
    return cluster;
  }

  public static boolean hasKvrocks() {
    return !OtherServers.KVROCKS.isEmpty();
  }

  public static boolean hasEtcd() {
    return !OtherServers.ETCD.isEmpty();
  }

  /** Returns once all nodes take writes. */
  public ProductionCluster startProduction(int nodes) throws IOException {
    progress.accept(nodes + " nodes start");
    build();
    return ProductionCluster.start(command, startup, sandbox.newDirectory(), nodes);
  }

  /**
   * As {@link #startFromInit}, with one gateway. The members read past the system's cache, so most
   * of their data is uncached.
   */
  public OperatedCluster startOperated() throws IOException {
    progress.accept("the cluster from init starts");
    build();
    return OperatedCluster.start(
        command, startup, 1, cluster -> cluster.override("storage.rocksdb.direct-reads=yes"));
  }

  /**
   * As {@link #startFromInit}, with three members that others can join.
   *
   * @param loops of each member
   * @param eventualPrefix for {@code init --eventual}
   */
  public OperatedCluster startGrowing(int gateways, int loops, String eventualPrefix)
      throws IOException {
    progress.accept("the cluster from init starts");
    build();
    return OperatedCluster.start(
        command,
        startup,
        gateways,
        cluster -> {
          cluster.override("node.loops=" + loops);
          cluster.addInitOption("--eventual=" + eventualPrefix);
          // Otherwise a JVM drops its queued compilations whenever the load pauses for them.
          cluster.addJavaOption("-XX:TieredCompileTaskTimeout=600000");
        });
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
    Process server = startup.start(builder, printed);
    startup.await(
        server,
        printed,
        () -> Startup.isListening(port) && Console.ask(port, "SET key value").startsWith("+OK"));
    long nanos = System.nanoTime() - begunNanos;
    startup.end(server, directory);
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
    builder.environment().putAll(environment(deployment));
    Path printed = directory.resolve("printed");
    Process local = startup.start(builder, printed);
    startup.await(local, printed, () -> Files.readString(printed).contains(READY));
    List<Integer> ports = new ArrayList<>();
    List<ProcessHandle> nodes = new ArrayList<>();
    NODE.matcher(Files.readString(printed))
        .results()
        .sorted(Comparator.comparing(node -> Integer.valueOf(node.group(1))))
        .forEach(node -> {
          ports.add(Integer.valueOf(node.group(1)));
          nodes.add(ProcessHandle.of(Long.parseLong(node.group(2))).orElseThrow());
        });
    return new Servers(ports, nodes, directory, () -> startup.end(local, directory));
  }

  private static Map<String, String> environment(Deployment deployment) {
    Map<String, String> variables = new TreeMap<>(Map.of(FSYNC, deployment.fsync()));
    // The clusters from init measure the default level.
    variables.put(variable("keyspaces.default.consistency"), "eventual");
    variables.put(variable("keyspaces.default.conflicts"), "siblings");
    if (!deployment.engine().isEmpty()) {
      variables.put(ENGINE, deployment.engine());
    }
    deployment.settings().forEach((setting, value) -> variables.put(variable(setting), value));
    return variables;
  }

  private static String variable(String setting) {
    return "CARTWHEEL_" + setting.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
  }
}
