package io.cartwheel.server.setup;

import static io.cartwheel.server.setup.SettingsText.CA_FILE;
import static io.cartwheel.server.setup.SettingsText.IDENTITY_FILE;

import io.cartwheel.server.support.Shell;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CertificateAuthority;
import io.cartwheel.server.tls.CertificateAuthority.Issued;
import io.cartwheel.server.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory that {@code cartwheel init} writes. It has a folder for each machine; the files at
 * its top, among them the CA's key, stay with the operator. Each action checks and prepares
 * everything before it writes, and returns the operator's next steps.
 */
public final class SetupDirectory {
  private static final String PLAN_FILE = "cluster.conf";
  private static final String CA_KEY_FILE = "ca.key";

  /** Changing a CA takes three rounds over all machines, so it should outlive the cluster. */
  private static final Duration CA_LIFETIME = Duration.ofDays(20 * 365);

  private final Path root;
  private final Duration lifetime;

  /**
   * @param lifetime how long the certificates that are issued for machines last
   */
  public SetupDirectory(Path root, Duration lifetime) {
    this.root = root.toAbsolutePath().normalize();
    this.lifetime = lifetime;
  }

  /** Whether {@code init} has written this directory. */
  public static boolean existsAt(Path directory) {
    return Files.exists(directory.resolve(PLAN_FILE));
  }

  /** Writes the files of a new cluster. */
  public String create(ClusterPlan plan) throws IOException {
    requireEmpty();
    Issued ca = CertificateAuthority.newRoot("Cartwheel CA " + plan.name(), CA_LIFETIME);
    FileBatch files = new FileBatch();
    files.create(root.resolve(CA_KEY_FILE), ca.key());
    files.create(root.resolve(CA_FILE), ca.certificate());
    files.create(root.resolve(NextSteps.ENVIRONMENT_FILE), environment(plan));
    files.create(root.resolve(ScrapeConfig.FILE), ScrapeConfig.of(plan));
    addSettings(files, plan.nodes(), plan, plan.members());
    addCertificates(files, plan.nodes(), CertificateAuthority.of(ca), ca.certificate());
    // Written last, so that a directory with a plan is complete.
    files.create(root.resolve(PLAN_FILE), PlanFile.render(plan));
    files.commit();
    return new NextSteps(root, plan).afterCreating(expiry());
  }

  /** Writes the files of further nodes, and changes none of another node. */
  public String add(List<PlannedNode> added) throws IOException {
    ClusterPlan before = readPlan();
    ClusterPlan plan = before.with(added);
    FileBatch files = new FileBatch();
    // New members are not among their own seeds, so they cannot found a second cluster.
    addSettings(files, added, plan, before.members());
    addCertificates(files, added, readAuthority(), Files.readString(root.resolve(CA_FILE)));
    files.replace(root.resolve(ScrapeConfig.FILE), ScrapeConfig.of(plan));
    files.replace(root.resolve(PLAN_FILE), PlanFile.render(plan));
    files.commit();
    return new NextSteps(root, plan).afterAdding(added);
  }

  /** Replaces the key and the certificate of every machine. */
  public String renew() throws IOException {
    ClusterPlan plan = readPlan();
    CertificateAuthority authority = readAuthority();
    FileBatch files = new FileBatch();
    for (PlannedNode node : plan.nodes()) {
      files.replace(fileOf(node, IDENTITY_FILE), identity(node, authority));
    }
    files.commit();
    return new NextSteps(root, plan).afterRenewing(expiry());
  }

  private void addSettings(
      FileBatch files, List<PlannedNode> nodes, ClusterPlan plan, List<PlannedNode> seeds) {
    for (PlannedNode node : nodes) {
      files.create(fileOf(node, node.role().settingsFile), SettingsText.of(node, plan, seeds));
    }
  }

  /** A member and a gateway on one machine share these files. */
  private void addCertificates(
      FileBatch files, List<PlannedNode> nodes, CertificateAuthority authority, String trusted)
      throws IOException {
    for (PlannedNode node : nodes) {
      if (!Files.exists(fileOf(node, IDENTITY_FILE))) {
        files.create(fileOf(node, IDENTITY_FILE), identity(node, authority));
      }
      if (!Files.exists(fileOf(node, CA_FILE))) {
        files.create(fileOf(node, CA_FILE), trusted);
      }
    }
  }

  private String identity(PlannedNode node, CertificateAuthority authority) throws IOException {
    Issued issued = authority.issue("Cartwheel node", List.of(node.host()), lifetime);
    return issued.certificate() + issued.key();
  }

  private String environment(ClusterPlan plan) {
    return """
        # Source this file, and cartwheel doctor, ring, backup and import need no options.
        # While the URL's member is down, they use another. If you move the directory, edit the path.
        export CARTWHEEL_CLI_URL=%s
        export CARTWHEEL_CLI_MEMBERS=%s
        export CARTWHEEL_CLI_CACERT=%s
        export REDISCLI_AUTH=%s
        """
        .formatted(
            Shell.quote("rediss://" + plan.members().get(0).address()),
            Shell.quote(
                plan.members().stream()
                    .map(member -> member.address().toString())
                    .collect(Collectors.joining(","))),
            Shell.quote(root.resolve(CA_FILE).toString()),
            Shell.quote(plan.password()));
  }

  private void requireEmpty() throws IOException {
    if (existsAt(root)) {
      throw UserError.usage(
          root + " holds a cluster already; allowed: --add, --renew, or another --out");
    } else if (Files.isDirectory(root)) {
      try (Stream<Path> entries = Files.list(root)) {
        if (entries.findAny().isPresent()) {
          throw UserError.usage(root + " is not empty; allowed: a new or empty directory");
        }
      }
    } else if (Files.exists(root)) {
      throw UserError.usage(root + " is a file; allowed: a new or empty directory");
    }
  }

  private ClusterPlan readPlan() throws IOException {
    if (Files.notExists(root.resolve(PLAN_FILE))) {
      throw UserError.usage(
          root + " has no " + PLAN_FILE + "; allowed: a directory that cartwheel init has written");
    }
    return PlanFile.read(root.resolve(PLAN_FILE));
  }

  private CertificateAuthority readAuthority() throws IOException {
    CertificateAuthority authority =
        CertificateAuthority.of(
            PemFile.read("the CA's certificate", root.resolve(CA_FILE).toString()),
            PemFile.read("the CA's key", root.resolve(CA_KEY_FILE).toString()));
    if (authority.expiry().isBefore(expiry())) {
      throw UserError.usage(
          "the CA expires at " + authority.expiry() + "; give fewer --days, and change the CA");
    }
    return authority;
  }

  private Instant expiry() {
    return Instant.now().plus(lifetime);
  }

  private Path fileOf(PlannedNode node, String name) {
    return root.resolve(node.folder()).resolve(name);
  }
}
