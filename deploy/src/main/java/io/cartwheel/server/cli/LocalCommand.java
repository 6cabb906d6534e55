package io.cartwheel.server.cli;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.setup.KeyspacePlan;
import io.cartwheel.server.support.Shell;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.LocalAuthority;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code cartwheel local}: a cluster of several processes on this machine, for trying it out. */
@Command(
    name = "local",
    description = {
      "Run a cluster on this machine.",
      "Ctrl-C or SIGTERM stops all nodes. The command also ends when its last node has ended."
    })
final class LocalCommand implements Callable<Integer> {
  private static final int MAX_NODES = 9;

  /** The default in a node's settings. */
  private static final int CLUSTER_PORT_OFFSET = 1_000;

  private static final int HTTP_PORT_OFFSET = 2_000;
  private static final int PEER_PORT_OFFSET = 10_000;

  private static final int SENTINEL_PORT_OFFSET = 20_000;
  private static final int MAX_PORT = 65_535;
  private static final int RECOMMENDED_GATEWAY_PORT = 7010;

  @Option(
      names = "--recommended",
      description =
          "Add a gateway at port "
              + RECOMMENDED_GATEWAY_PORT
              + " and recovery points, and use the directory app beside the default one. Explicit options override these.")
  private boolean isRecommended;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      converter = NodeCount.class,
      description = "Number of nodes, 1 to " + MAX_NODES + ". Default: 3.")
  private int nodes = 3;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      converter = WholeNumber.Port.class,
      description =
          "Port of the first node; the others follow. Each node also uses its port + 1000 for"
              + " Redis Cluster clients, + 2000 for HTTP, and + 10000 for its peers. Default: 7001.")
  private int port = 7001;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory of data and logs. Default: .cartwheel/local in a checkout, otherwise"
              + " ~/.local/share/cartwheel/local.")
  private @Nullable Path givenDirectory;

  @Option(
      names = "--standalone",
      description = "Present each node's port as a standalone Redis (resp.mode = standalone).")
  private boolean standalone;

  @Option(
      names = "--sentinel",
      description =
          "Also serve Redis Sentinel clients, at each node's port + 20000. Implies --standalone.")
  private boolean sentinel;

  @Option(
      names = "--tls",
      description = "Use TLS on all ports, with certificates from a throw-away CA in DIR/tls.")
  private boolean usesTls;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description =
          "Level of all keys: eventual, transactional or linearizable. It is written to the nodes'"
              + " settings files, and an existing directory keeps its level. Default: transactional.")
  private @Nullable String consistency;

  @Option(
      names = "--fsync",
      paramLabel = "MODE",
      description =
          "always, or everysec, which is faster but loses the last second if the machine loses power. Default: always.")
  private @Nullable String fsync;

  @Option(
      names = "--sites",
      paramLabel = "N",
      converter = SiteCount.class,
      description =
          "Number of linked clusters, each 10 ports after the one before, 1 to "
              + LocalSites.MAX
              + "."
              + " Their nodes also use their port + 11000. Only eventual keys take writes at every site. Default: 1.")
  private int sites = 1;

  @Option(
      names = "--gateway",
      paramLabel = "PORT",
      converter = WholeNumber.Port.class,
      description =
          "Also run a gateway at this port, whose clients outlast the failure of any node.")
  private int givenGatewayPort;

  private final Class<?> main;

  /** Changed under this object's monitor, and not once it is stopping. */
  private final List<LocalNode> started = new ArrayList<>();

  private volatile boolean stopping;
  private String secret = "";

  static final class SiteCount extends WholeNumber {
    SiteCount() {
      super(1, LocalSites.MAX);
    }
  }

  static final class NodeCount extends WholeNumber {
    NodeCount() {
      super(1, MAX_NODES);
    }
  }

  /**
   * @param main the class that runs a node when it is told {@code server}
   */
  LocalCommand(Class<?> main) {
    this.main = main;
  }

  @Override
  public Integer call() {
    int lastOffset =
        sentinel ? SENTINEL_PORT_OFFSET : sites > 1 ? LocalSites.PORT_OFFSET : PEER_PORT_OFFSET;
    int lastNode = offsets().max().orElseThrow();
    if (port + lastNode + lastOffset > MAX_PORT) {
      throw UserError.usage(
          "option --port is '"
              + port
              + "'; allowed: up to "
              + (MAX_PORT - lastOffset - lastNode)
              + ", because each node also uses its"
              + " port + "
              + lastOffset);
    }
    if (fsync != null && !KeyspacePlan.FSYNC_MODES.contains(fsync)) {
      throw UserError.usage(
          "option --fsync is '"
              + fsync
              + "'; allowed: "
              + String.join(", ", KeyspacePlan.FSYNC_MODES));
    }
    LocalLevel.Wish wish = wish();
    if (wish != null
        && wish.level() == Consistency.LINEARIZABLE
        && nodes < Consistency.STRICT_COPIES) {
      throw UserError.usage(Consistency.TOO_FEW_MEMBERS + "; raise --nodes");
    }
    if (wish != null && wish.level() == Consistency.LINEARIZABLE && "everysec".equals(fsync)) {
      throw UserError.usage(
          "option --fsync is 'everysec'; allowed: always, because the keys are linearizable");
    }
    prepare();
    ServerUrl first = new ServerUrl("127.0.0.1", port, null);
    first = usesTls ? first.withTls(prepareTls()) : first;
    List<LocalMembers> members = LocalMembers.prepare(directory(), sites(first), wish);
    members.stream().flatMap(site -> site.nodes().stream()).forEach(this::completeSettings);
    String console = consoleAddress();
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    System.out.println(
        "starting "
            + nodes
            + (nodes == 1 ? " node" : " nodes")
            + (sites == 1 ? "" : " at each of " + sites + " sites")
            + ", data and logs in "
            + directory());
    for (LocalMembers site : members) {
      for (LocalNode node : site.nodes()) {
        if (!tryStart(node)) {
          return 0;
        }
      }
    }
    members.forEach(LocalMembers::awaitServing);
    if (sites > 1) {
      new LocalSites(first, sites, nodes).link();
    }
    if (gatewayPort() != 0 && !tryStartGateway(first)) {
      return 0;
    }
    report(console);
    CountDownLatch left = new CountDownLatch(started.size());
    for (LocalNode node : started) {
      node.process()
          .onExit()
          .thenAccept(process -> {
            sayDied(node, process);
            left.countDown();
          });
    }
    awaitEnd(left);
    if (!stopping) {
      throw new UserError(
          UserError.OTHER,
          "all nodes have ended, so this does, too; their logs say why: "
              + directory().resolve("node-*").resolve(started.get(0).log().getFileName()));
    }
    return 0;
  }

  private List<LocalMembers.Site> sites(ServerUrl first) {
    List<LocalMembers.Site> all = new ArrayList<>();
    for (int site = 0; site < sites; site++) {
      int from = site * LocalSites.STRIDE;
      List<LocalNode> members =
          IntStream.range(from, from + nodes).mapToObj(i -> member(first, i)).toList();
      all.add(new LocalMembers.Site(members, seeds(from), secret));
    }
    return all;
  }

  private LocalNode member(ServerUrl first, int offset) {
    return new LocalNode(
        "node " + (offset + 1),
        first.at(first.host(), port + offset),
        directory().resolve("node-" + (offset + 1)),
        overrides(offset));
  }

  private void completeSettings(LocalNode member) {
    if (isRecommended) {
      member.require("recovery-points.enabled", "yes");
    }
    if (fsync != null) {
      member.require("keyspaces.default.fsync", fsync);
    }
    if (sites > 1 && secret.isEmpty()) {
      // The directory is of an earlier release, whose keys would show siblings between sites.
      member.overrideUnlessNamed("keyspaces.default.conflicts", "newest");
    }
  }

  private boolean tryStartGateway(ServerUrl first) {
    LocalNode gateway =
        new LocalNode(
            "gateway",
            first.at(first.host(), gatewayPort()),
            directory().resolve("gateway"),
            tlsOverrides(gatewayPort()));
    gateway.prepare(seeds(0), secret);
    gateway.require("resp.port", String.valueOf(gatewayPort()));
    gateway.require("node.role", "gateway");
    if (!tryStart(gateway)) {
      return false;
    }
    gateway.awaitServing(false);
    return true;
  }

  /** How far each node's port is from the first. */
  private IntStream offsets() {
    return IntStream.range(0, sites * LocalSites.STRIDE).filter(i -> i % LocalSites.STRIDE < nodes);
  }

  /** The launcher names the plain default, which depends on how Cartwheel is installed. */
  Path directory() {
    Path plain = Path.of(System.getProperty("cartwheel-local-dir", ".cartwheel/local"));
    Path byDefault = isRecommended ? plain.resolveSibling("app") : plain;
    return (givenDirectory == null ? byDefault : givenDirectory).toAbsolutePath().normalize();
  }

  /** 0 for no gateway. */
  int gatewayPort() {
    return givenGatewayPort == 0 && isRecommended ? RECOMMENDED_GATEWAY_PORT : givenGatewayPort;
  }

  /** Null if the user leaves the level to the directory. */
  LocalLevel.@Nullable Wish wish() {
    if (consistency != null) {
      return new LocalLevel.Wish(LocalLevel.parse(consistency, "option --"), "--consistency");
    }
    return isRecommended
        ? new LocalLevel.Wish(Consistency.TRANSACTIONAL, "--recommended")
        : LocalLevel.wishOf(System.getenv());
  }

  private void prepare() {
    for (int i : offsets().toArray()) {
      if (sites > 1) {
        requireFree(port + i + LocalSites.PORT_OFFSET);
      }
      for (int offset : new int[] {0, CLUSTER_PORT_OFFSET, PEER_PORT_OFFSET}) {
        requireFree(port + i + offset);
      }
      if (sentinel) {
        requireFree(port + i + SENTINEL_PORT_OFFSET);
      }
    }
    // Last, because another port for the gateway does not help where the whole cluster runs.
    if (gatewayPort() != 0 && !isFree(gatewayPort())) {
      throw new UserError(
          UserError.OTHER, "port " + gatewayPort() + " is in use; give --gateway another");
    }
    Path shape = directory().resolve("cluster");
    String mine = "nodes=" + nodes + " port=" + port + (sites == 1 ? "" : " sites=" + sites);
    try {
      Files.createDirectories(directory());
      if (Files.exists(shape)) {
        String theirs = Files.readString(shape).trim();
        if (!theirs.equals(mine)) {
          throw UserError.usage(
              "directory '"
                  + directory()
                  + "' holds a cluster with "
                  + theirs
                  + ", not "
                  + mine
                  + "; give the same options, or another --dir");
        }
      } else {
        LocalSecret.create(directory());
        Files.writeString(shape, mine + "\n");
      }
      secret = LocalSecret.read(directory());
    } catch (IOException e) {
      throw new UserError(UserError.OTHER, "directory '" + directory() + "' cannot be used: " + e);
    }
  }

  private LocalAuthority certificates() {
    return new LocalAuthority(directory().resolve("tls"));
  }

  private SSLSocketFactory prepareTls() {
    try {
      certificates().prepare();
      return certificates().client();
    } catch (IOException e) {
      throw new UserError(
          UserError.OTHER,
          "no certificates in " + certificates().directory() + ": " + e.getMessage());
    }
  }

  private void requireFree(int port) {
    if (port == gatewayPort()) {
      throw UserError.usage(
          givenGatewayPort == 0
              ? "a node uses port "
                  + port
                  + ", that of the recommended gateway; give --gateway another"
              : "option --gateway is '" + port + "', a port that a node uses");
    }
    if (!isFree(port)) {
      throw new UserError(
          UserError.OTHER,
          "port " + port + " is in use; stop what uses it, or choose other ports with --port");
    }
  }

  /** Not written to the node's file, so that the next start can choose otherwise. */
  private List<String> overrides(int node) {
    List<String> overrides = new ArrayList<>();
    if (sites > 1) {
      overrides.addAll(LocalSites.overrides(node / LocalSites.STRIDE, port + node, usesTls));
    }
    if (standalone || sentinel) {
      overrides.add("-Dcartwheel.resp.mode=standalone");
    }
    if (sentinel) {
      overrides.add("-Dcartwheel.sentinel.port=" + (port + node + SENTINEL_PORT_OFFSET));
    }
    overrides.addAll(tlsOverrides(port + node));
    return overrides;
  }

  private List<String> tlsOverrides(int tlsPort) {
    List<String> overrides = new ArrayList<>();
    if (usesTls) {
      LocalAuthority files = certificates();
      Stream.of(
              "resp.port=0",
              "tls-port=" + tlsPort,
              "tls-cluster=yes",
              "sentinel.tls=yes",
              "http.tls=yes",
              "tls-cert-file=" + files.nodeCertificate(),
              "tls-key-file=" + files.nodeKey(),
              "tls-ca-cert-file=" + files.authority())
          .forEach(setting -> overrides.add("-D" + setting));
    }
    return overrides;
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new java.net.InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Any node serves it, and one whose port is taken starts without. Ask before they start. */
  private String consoleAddress() {
    for (int http = port + HTTP_PORT_OFFSET; http < port + HTTP_PORT_OFFSET + nodes; http++) {
      if (isFree(http)) {
        return (usesTls ? "https" : "http") + "://127.0.0.1:" + http + "/";
      }
    }
    return "none, because port " + (port + HTTP_PORT_OFFSET) + " is in use";
  }

  private List<String> seeds(int firstNode) {
    List<String> seeds = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      seeds.add("127.0.0.1:" + (port + firstNode + i + PEER_PORT_OFFSET));
    }
    return seeds;
  }

  private void report(String console) {
    for (LocalNode node : started) {
      System.out.println();
      System.out.println(node.title() + ": port " + node.port() + ", pid " + node.process().pid());
      System.out.println("  log    " + node.log());
      System.out.println("  again  " + node.commandLine());
    }
    System.out.println();
    String cli = "redis-cli";
    for (String option : usesTls ? certificates().redisCliOptions() : List.<String>of()) {
      cli += " " + Shell.quote(option);
    }
    System.out.println("connect to any node:  " + cli + " -p " + port);
    System.out.println(
        "as a Redis Cluster:   "
            + cli
            + " --cluster info 127.0.0.1:"
            + (port + CLUSTER_PORT_OFFSET));
    if (gatewayPort() != 0) {
      System.out.println("through the gateway:  " + cli + " -p " + gatewayPort());
    }
    if (sentinel) {
      System.out.println(
          "through Sentinel:     "
              + cli
              + " -p "
              + (port + SENTINEL_PORT_OFFSET)
              + " SENTINEL GET-MASTER-ADDR-BY-NAME mymaster");
    }
    for (int site = 1; site < sites; site++) {
      System.out.println(
          "at "
              + LocalSites.name(site)
              + ":            "
              + cli
              + " -p "
              + (port + site * LocalSites.STRIDE));
    }
    System.out.println("web console:          " + console);
    if (!onPath("redis-cli")) {
      System.out.println(
          "redis-cli is not installed; get it with: sudo apt-get install -y redis-tools");
    }
    System.out.println("Ctrl-C stops all nodes.");
    System.out.flush();
  }

  private void sayDied(LocalNode node, Process process) {
    if (!stopping) {
      System.out.println(
          node.title()
              + " (port "
              + node.port()
              + ", pid "
              + process.pid()
              + ") has ended with code "
              + process.exitValue()
              + "; start it again: "
              + node.commandLine());
      System.out.flush();
    }
  }

  /** Refuses after Ctrl-C, because nothing would stop that node. */
  private synchronized boolean tryStart(LocalNode node) {
    if (!stopping) {
      node.start(main);
      started.add(node);
    }
    return !stopping;
  }

  private synchronized void stop() {
    stopping = true;
    started.forEach(LocalNode::beginStop);
    started.forEach(LocalNode::awaitEnd);
  }

  private static void awaitEnd(CountDownLatch left) {
    try {
      left.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean onPath(String program) {
    for (String part : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      if (!part.isEmpty() && Files.isExecutable(Path.of(part, program))) {
        return true;
      }
    }
    return false;
  }
}
