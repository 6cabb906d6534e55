package io.cartwheel.server.cli;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.rotation.Recovery;
import io.cartwheel.server.setup.ClusterPlan;
import io.cartwheel.server.setup.KeyspacePlan;
import io.cartwheel.server.setup.PlannedNode;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.setup.SiteLinking;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cartwheel init}: writes the files of a cluster with gateways, TLS and a password. */
@Command(
    name = "init",
    customSynopsis = {
      "cartwheel init --members HOST,HOST,HOST [--gateways HOST,...] [OPTION...] --out DIR",
      "       cartwheel init --add [--members HOST,...] [--gateways HOST,...] --out DIR",
      "       cartwheel init --remove HOST,... --out DIR",
      "       cartwheel init --renew --out DIR",
      "       cartwheel init --link NAME=DIR --link NAME=DIR ...",
      "       sudo cartwheel init --recover [--gateways HOST,...] --out DIR"
    },
    description = {
      "Write the settings and certificates of a new cluster.",
      "Each machine gets a folder with its settings: gateways, transactional keys, a password"
          + " and TLS. The command prints the next steps. Only --recover contacts the cluster."
    })
@NullMarked
final class InitCommand implements Callable<Integer> {
  static final int DEFAULT_DAYS = 365;

  @Option(
      names = "--members",
      paramLabel = "HOST,...",
      description =
          "Machines that store the data, each as HOST or HOST:PORT. The port, 6380 by default,"
              + " serves tools with TLS; HTTP uses it + 2000, and other nodes + 10000.")
  private List<String> members = new ArrayList<>();

  @Option(
      names = "--gateways",
      paramLabel = "HOST,...",
      description =
          "Machines of the applications, each as HOST or HOST:PORT; they may also be"
              + " members. The port, 6379 by default, is on loopback. Default: one folder,"
              + " any-gateway, for all of them.")
  private List<String> gateways = new ArrayList<>();

  @Option(names = "--out", paramLabel = "DIR", description = "Directory for the folders.")
  private String out = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The cluster's name. Default: cartwheel.")
  private String name = "cartwheel";

  @Option(
      names = "--racks",
      paramLabel = "RACK,...",
      description = "The rack or zone of each member, in the order of --members.")
  private List<String> racks = new ArrayList<>();

  @Option(
      names = "--gateway-racks",
      paramLabel = "RACK,...",
      description = "The same for --gateways.")
  private List<String> gatewayRacks = new ArrayList<>();

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description =
          "Level of the keys that no other option covers: eventual, transactional or"
              + " linearizable. Default: transactional.")
  private String consistency = Consistency.TRANSACTIONAL.word();

  @Option(
      names = "--fsync",
      paramLabel = "MODE",
      description =
          "always, or everysec, which is faster but loses the last second if several"
              + " machines lose power at once. Default: always, but everysec for the prefixes of"
              + " --cache and --eventual.")
  private String fsync = "always";

  @Option(
      names = "--cache",
      paramLabel = "PREFIX=SIZE",
      description =
          "Evict keys with this prefix above this size per member, as in cache:=2gb. A"
              + " cache is eventual, so a counter in it can get an error when a member fails."
              + " Repeatable.")
  private List<String> caches = new ArrayList<>();

  @Option(
      names = "--eventual",
      paramLabel = "PREFIX",
      description =
          "Make keys with this prefix eventual, which is cheaper for values that are only set, read"
              + " and deleted. Repeatable.")
  private List<String> eventual = new ArrayList<>();

  @Option(
      names = "--linearizable",
      paramLabel = "PREFIX",
      description = "Make keys with this prefix linearizable, as for locks. Repeatable.")
  private List<String> linearizable = new ArrayList<>();

  @Option(
      names = "--days",
      paramLabel = "N",
      converter = Days.class,
      description = "How long the machines' certificates last. Default: 365.")
  private int days = DEFAULT_DAYS;

  @Option(names = "--add", description = "Add machines to the cluster in DIR.")
  private boolean adds;

  @Option(names = "--renew", description = "Replace all machines' certificates in DIR.")
  private boolean renews;

  @Option(
      names = "--remove",
      paramLabel = "HOST,...",
      description =
          "Take machines out of DIR and of all seeds, once they have left the ring. HOST:PORT"
              + " removes one node of a machine.")
  private List<String> removed = new ArrayList<>();

  @Option(
      names = "--recover",
      description =
          "On a member's machine, write a lost DIR again from the installed files. --gateways names"
              + " those that are not connected.")
  private boolean recovers;

  @Option(
      names = "--link",
      paramLabel = "NAME=DIR",
      description =
          "Prepare the cluster in DIR for linking, as the site NAME. Give it once for each site.")
  private List<String> links = new ArrayList<>();

  @Spec private CommandSpec spec = CommandSpec.create();

  static final class Days extends WholeNumber {
    Days() {
      super(1, 3_650);
    }
  }

  @Override
  public Integer call() {
    try {
      System.out.print(links.isEmpty() ? run(directory("--out", out)) : link());
      return 0;
    } catch (TlsFileException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UserError(UserError.OTHER, "init: " + FailureText.of(e));
    }
  }

  private SetupDirectory directory(String option, String path) {
    // An unset shell variable leaves the next option in the directory's place.
    if (path.isEmpty() || path.startsWith("--")) {
      throw UserError.usage(
          "init: no directory given; allowed: "
              + option
              + (links.isEmpty() ? " DIR" : " NAME=DIR"));
    }
    UserError.requireDecoded("option " + option, path);
    return new SetupDirectory(Path.of(path), Duration.ofDays(days));
  }

  private String link() throws IOException {
    allowOnly(List.of("--link"));
    Map<String, SetupDirectory> sites = new LinkedHashMap<>();
    for (String link : links) {
      String[] parts = link.split("=", 2);
      if (sites.put(parts[0], directory("--link", parts.length == 2 ? parts[1] : "")) != null) {
        throw UserError.usage("option --link names a site twice");
      }
    }
    return SiteLinking.run(sites);
  }

  private String run(SetupDirectory directory) throws IOException {
    if (renews) {
      allowOnly(List.of("--renew", "--out", "--days"));
      return directory.renew();
    } else if (!removed.isEmpty()) {
      allowOnly(List.of("--remove", "--out"));
      return directory.remove(split(removed));
    } else if (recovers) {
      allowOnly(List.of("--recover", "--out", "--gateways", "--gateway-racks"));
      return recover(directory);
    }
    List<PlannedNode> nodes = named(Role.MEMBER, members, racks);
    nodes.addAll(named(Role.GATEWAY, gateways, gatewayRacks));
    if (adds) {
      allowOnly(
          List.of(
              "--add", "--out", "--days", "--members", "--gateways", "--racks", "--gateway-racks"));
      if (nodes.isEmpty()) {
        throw UserError.usage("init --add: no machine given; allowed: --members, --gateways");
      }
      return directory.add(nodes);
    }
    if (fsync.isEmpty()) {
      throw UserError.usage(
          "option --fsync is empty; allowed: " + String.join(", ", KeyspacePlan.FSYNC_MODES));
    }
    if (gateways.isEmpty()) {
      nodes.add(PlannedNode.ANY_GATEWAY);
    }
    return directory.create(
        ClusterPlan.create(
            name, new KeyspacePlan(consistency, fsync, caches, eventual, linearizable), nodes));
  }

  private String recover(SetupDirectory directory) throws IOException {
    boolean isNew = Files.notExists(Path.of(out));
    String steps =
        Recovery.run(
            NodeOptions.installedDirectory(),
            directory,
            named(Role.GATEWAY, gateways, gatewayRacks),
            NodeOptions.logins());
    String operator = System.getenv("SUDO_USER");
    if (operator != null && "root".equals(System.getProperty("user.name"))) {
      handOver(Path.of(out), operator, isNew);
    }
    return steps;
  }

  /** The user who has typed sudo copies the folders. The top comes last, as it guards the rest. */
  private static void handOver(Path root, String operator, boolean withRoot) throws IOException {
    UserPrincipal owner =
        root.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(operator);
    try (Stream<Path> paths = Files.walk(root.toRealPath())) {
      for (Path path : paths.skip(withRoot ? 0 : 1).sorted(Comparator.reverseOrder()).toList()) {
        Files.getFileAttributeView(path, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setOwner(owner);
      }
    }
  }

  private static List<PlannedNode> named(
      Role role, List<String> hostLists, List<String> rackLists) {
    List<String> hosts = split(hostLists);
    List<String> places = split(rackLists);
    if (!places.isEmpty() && (places.size() != hosts.size() || places.contains(""))) {
      String option = role == Role.MEMBER ? "--racks" : "--gateway-racks";
      throw UserError.usage(
          "option " + option + " must name one rack for each host, so " + hosts.size());
    }
    List<PlannedNode> nodes = new ArrayList<>();
    for (int i = 0; i < hosts.size(); i++) {
      nodes.add(PlannedNode.parse(role, hosts.get(i), places.isEmpty() ? "" : places.get(i)));
    }
    return nodes;
  }

  /** Keeps empty items, which picocli would drop, so that a missing host is an error. */
  private static List<String> split(List<String> lists) {
    return lists.stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .map(String::strip)
        .toList();
  }

  /**
   * @param allowed the option that names the action, and those that apply to it
   */
  private void allowOnly(List<String> allowed) {
    for (OptionSpec given : spec.commandLine().getParseResult().matchedOptions()) {
      if (!allowed.contains(given.longestName())) {
        throw UserError.usage(
            "option %s does not apply to init %s".formatted(given.longestName(), allowed.get(0)));
      }
    }
  }
}
