package io.cartwheel.server.cli;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.setup.KeyspacePlan;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.LocalAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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

  private final LocalProcesses processes;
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
    this.processes = new LocalProcesses(main);
  }

  @Override
  public Integer call() {
    ports().requireInRange();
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
    String console = ports().consoleAddress(usesTls);
    Runtime.getRuntime().addShutdownHook(new Thread(processes::stop, "stop"));
    System.out.println(
        "starting "
            + nodes
            + (nodes == 1 ? " node" : " nodes")
            + (sites == 1 ? "" : " at each of " + sites + " sites")
            + ", data and logs in "
            + directory());
    for (LocalMembers site : members) {
      for (LocalNode node : site.nodes()) {
        if (!processes.tryStart(node)) {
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
    processes.report(ports(), usesTls ? certificates().redisCliOptions() : List.of(), console);
    processes.awaitEnd(directory());
    return 0;
  }

  private List<LocalMembers.Site> sites(ServerUrl first) {
    List<LocalMembers.Site> all = new ArrayList<>();
    for (int site = 0; site < sites; site++) {
      int from = site * LocalSites.STRIDE;
      List<LocalNode> members =
          IntStream.range(from, from + nodes).mapToObj(i -> member(first, i)).toList();
      all.add(new LocalMembers.Site(members, ports().seeds(from), secret));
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
    gateway.prepare(ports().seeds(0), secret);
    gateway.require("resp.port", String.valueOf(gatewayPort()));
    gateway.require("node.role", "gateway");
    if (!processes.tryStart(gateway)) {
      return false;
    }
    gateway.awaitServing(false);
    return true;
  }

  /** The launcher names the plain default, which depends on how Cartwheel is installed. */
  Path directory() {
    Path plain = Path.of(System.getProperty("cartwheel-local-dir", ".cartwheel/local"));
    Path byDefault = isRecommended ? plain.resolveSibling("app") : plain;
    return (givenDirectory == null ? byDefault : givenDirectory).toAbsolutePath().normalize();
  }

  private LocalPorts ports() {
    return new LocalPorts(port, nodes, sites, sentinel, gatewayPort(), givenGatewayPort != 0);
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
    ports().requireFree();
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
      overrides.add("-Dcartwheel.sentinel.port=" + (port + node + LocalPorts.SENTINEL_OFFSET));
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
}
