package io.cartwheel.server.setup;

import static io.cartwheel.server.setup.OpenDirectory.PLAN_FILE;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.setup.AuthorityFiles.Signer;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import io.cartwheel.server.tls.CertificateAuthority.Issued;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory that {@code cartwheel init} writes. It has a folder for each machine; the files at
 * its top, among them the CA's key, stay with the operator. Each action checks and prepares
 * everything before it writes, and returns the operator's next steps.
 */
public final class SetupDirectory {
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

  /**
   * @throws UserError if it is no directory of {@code init}, or another command has it open
   */
  public OpenDirectory open() throws IOException {
    return OpenDirectory.open(root, lifetime);
  }

  /** Writes the files of a new cluster. */
  public String create(ClusterPlan plan) throws IOException {
    Issued ca = AuthorityFiles.newRoot(plan.name());
    writeAll(plan, CaBundle.parse(ca.certificate()), ca, null);
    return new NextSteps(root, plan).afterCreating(expiry());
  }

  /** Writes the files of a running cluster again, except for its CA's key and its certificates. */
  public String recover(ClusterPlan plan, RecoveredPlan installed) throws IOException {
    writeAll(plan, installed.trusted(), null, installed.site());
    return new NextSteps(root, plan).afterRecovering();
  }

  private void writeAll(
      ClusterPlan plan, CaBundle trusted, @Nullable Issued ca, @Nullable SitePlan site)
      throws IOException {
    requireEmpty();
    FileBatch files = new FileBatch();
    files.create(root.resolve(OpenDirectory.LOCK_FILE), "");
    if (ca != null) {
      files.create(root.resolve(AuthorityFiles.KEY_FILE), ca.key());
    }
    new DerivedFiles(root, plan, trusted, ca == null ? null : Signer.of(ca), lifetime, site)
        .addTo(files, List.of(), true);
    // Written last, so that a directory with a plan is complete.
    files.replace(root.resolve(PLAN_FILE), PlanFile.render(plan));
    files.commit();
  }

  /** Writes the files of further nodes. */
  public String add(List<PlannedNode> added) throws IOException {
    try (OpenDirectory directory = open()) {
      ClusterPlan plan = directory.plan().with(added);
      directory.requireKey();
      directory.save(plan, added, false);
      return new NextSteps(root, plan).afterAdding(added, directory.site().orElse(null));
    }
  }

  /** Replaces the key and the certificate of every machine. */
  public String renew() throws IOException {
    try (OpenDirectory directory = open()) {
      directory.requireKey();
      directory.save(directory.plan(), List.of(), true);
      return new NextSteps(root, directory.plan()).afterRenewing(expiry());
    }
  }

  /**
   * Deletes the files of some nodes, and takes the members among them out of all seeds.
   *
   * @param names each a machine's host or folder, or the HOST:PORT of one node
   */
  public String remove(List<String> names) throws IOException {
    try (OpenDirectory directory = open()) {
      ClusterPlan before = directory.plan();
      List<PlannedNode> removed =
          names.stream().flatMap(name -> named(before, name).stream()).distinct().toList();
      ClusterPlan plan = before.without(removed);
      // First, because a run that ends here can be repeated only while the plan has the nodes.
      for (PlannedNode node : removed) {
        deleteFiles(node, plan);
      }
      directory.save(plan, List.of(), false);
      return new NextSteps(root, plan).afterRemoving(removed);
    }
  }

  private List<PlannedNode> named(ClusterPlan plan, String name) {
    String wanted = name.toLowerCase(Locale.ROOT);
    List<PlannedNode> nodes =
        plan.nodes().stream()
            .filter(node ->
                List.of(node.folder(), node.address().toString()).contains(wanted)
                    || (!node.isLoopback()
                        && List.of(node.host(), "[" + node.host() + "]").contains(wanted)))
            .toList();
    if (nodes.isEmpty()) {
      nodes = forgottenSeed(plan, wanted).stream().toList();
    }
    if (nodes.isEmpty()) {
      throw UserError.usage(
          "option --remove names a machine that %s lacks; allowed: %s"
              .formatted(
                  root,
                  String.join(
                      ", ", plan.nodes().stream().map(PlannedNode::folder).distinct().toList())));
    }
    return nodes;
  }

  /** Up to release 1.6.0, an operator took a member out of the plan, which left it in the seeds. */
  private Optional<PlannedNode> forgottenSeed(ClusterPlan plan, String name) {
    PlannedNode member;
    try {
      member = PlannedNode.parse(PlannedNode.Role.MEMBER, name, "");
    } catch (UserError noAddress) {
      return Optional.empty();
    }
    boolean isSeed =
        plan.nodes().stream()
            .map(node -> root.resolve(node.folder()).resolve(node.role().settingsFile))
            .filter(Files::exists)
            .map(file -> ManagedSettings.of(FileSettings.read(file, warning -> {})).seeds())
            .flatMap(seeds -> Stream.of(seeds.split(",", -1)))
            .anyMatch(member.peerAddress().toString()::equals);
    boolean isPlanned =
        plan.members().stream().anyMatch(one -> one.folder().equals(member.folder()));
    return isSeed && !isPlanned ? Optional.of(member) : Optional.empty();
  }

  private void deleteFiles(PlannedNode node, ClusterPlan rest) throws IOException {
    Path folder = root.resolve(node.folder());
    Files.deleteIfExists(folder.resolve(node.role().settingsFile));
    if (rest.nodes().stream().noneMatch(other -> other.folder().equals(node.folder()))) {
      for (String name : List.of(SettingsText.IDENTITY_FILE, SettingsText.CA_FILE, History.FILE)) {
        Files.deleteIfExists(folder.resolve(name));
      }
      try {
        Files.deleteIfExists(folder);
      } catch (DirectoryNotEmptyException kept) {
        // What init has not written, such as the data of a trial, is the operator's to delete.
      }
    }
  }

  private void requireEmpty() throws IOException {
    if (existsAt(root)) {
      throw UserError.usage(
          root + " holds a cluster already; allowed: --add, --remove, --renew, or another --out");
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

  private Instant expiry() {
    return Instant.now().plus(lifetime);
  }
}
