package io.cartwheel.server.setup;

import static io.cartwheel.server.setup.SettingsText.CA_FILE;
import static io.cartwheel.server.setup.SettingsText.IDENTITY_FILE;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.setup.AuthorityFiles.Signer;
import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.support.TextFile;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import io.cartwheel.server.tls.CertificateAuthority.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Brings the other files of a directory in line with its plan. A missing file is written anew; in
 * one that exists, only what a routine has outdated changes. So hand edits stay, and a run that was
 * cut short is completed by the next.
 *
 * @param signer null if the CA's key is lost
 * @param lifetime of the certificates that are issued
 * @param site null unless the cluster is a site; each member without a site port gets its settings
 */
record DerivedFiles(
    Path root,
    ClusterPlan plan,
    CaBundle trusted,
    @Nullable Signer signer,
    Duration lifetime,
    @Nullable SitePlan site) {
  /**
   * @param added the nodes whose settings files are new, and must not exist
   * @param renews whether all machines get new certificates
   */
  void addTo(FileBatch files, List<PlannedNode> added, boolean renews) throws IOException {
    addAuthorities(files, root.resolve(CA_FILE), trusted);
    Path environment = root.resolve(AdminEnvironment.FILE);
    boolean hasNewMembers = added.stream().anyMatch(PlannedNode::isMember);
    files.replace(
        environment,
        Files.exists(environment)
            ? AdminEnvironment.updated(Files.readString(environment), plan, root, hasNewMembers)
            : AdminEnvironment.of(plan, root));
    files.replace(root.resolve(ScrapeConfig.FILE), ScrapeConfig.of(plan));
    // Added members are not among their own seeds, so they cannot found a second cluster.
    List<PlannedNode> earlier = plan.members().stream().filter(m -> !added.contains(m)).toList();
    for (PlannedNode node : plan.nodes()) {
      Path folder = root.resolve(node.folder());
      Path settings = folder.resolve(node.role().settingsFile);
      if (added.contains(node)) {
        files.create(settings, withSite(likeTheOthers(SettingsText.of(node, plan, earlier)), node));
      } else {
        addSettings(files, settings, node);
      }
      CaBundle wanted =
          site != null && node.isMember() ? trusted.plus(site.authorities()) : trusted;
      addAuthorities(files, folder.resolve(CA_FILE), wanted);
      addIdentity(files, folder.resolve(IDENTITY_FILE), node, renews);
    }
    // Last, so that no folder claims a revision that its files lack.
    if (history().revision() > 0) {
      for (PlannedNode node : plan.nodes()) {
        files.replace(root.resolve(node.folder()).resolve(History.FILE), history().render());
      }
    }
  }

  /**
   * Recovery points need all members, so a new file turns them on only if no existing one lacks
   * them.
   */
  private String likeTheOthers(String text) {
    String name = "recovery-points.enabled";
    boolean areOff =
        plan.members().stream()
            .map(member -> root.resolve(member.folder()).resolve(member.role().settingsFile))
            .filter(Files::exists)
            .anyMatch(file -> !"yes".equals(FileSettings.read(file, warning -> {}).get(name)));
    return areOff ? text.replace(name + " = yes", name + " = no") : text;
  }

  private History history() {
    return plan.credentials().history();
  }

  private void addSettings(FileBatch files, Path file, PlannedNode node) throws IOException {
    if (!Files.exists(file)) {
      files.replace(
          file, withSite(likeTheOthers(SettingsText.of(node, plan, plan.members())), node));
      return;
    }
    Map<String, String> texts = FileSettings.read(file, warning -> {});
    ManagedSettings present = ManagedSettings.of(texts);
    ManagedSettings next = present.updatedTo(ManagedSettings.of(plan, node.role()), history());
    String text = next.replace(present, textOf(file));
    files.replace(file, SitePlan.hasPort(texts) ? text : withSite(text, node));
  }

  private String withSite(String text, PlannedNode node) {
    return site != null && node.isMember() ? SitePlan.addTo(text, site.settingsOf(node)) : text;
  }

  /** CAs that an operator has added to one folder, as for a linked site, stay there. */
  private void addAuthorities(FileBatch files, Path file, CaBundle wanted) throws IOException {
    CaBundle present = CaBundle.parse(textOf(file));
    CaBundle next = present.plus(wanted).minus(history().list(Topic.RETIRED_CAS));
    if (!next.equals(present)) {
      files.replace(file, next.pem());
    }
  }

  private void addIdentity(FileBatch files, Path file, PlannedNode node, boolean renews)
      throws IOException {
    if (signer == null
        || (!renews && Files.exists(file) && !needsNewIssuer(textOf(file), signer))) {
      return;
    } else if (signer.authority().expiry().isBefore(Instant.now().plus(lifetime))) {
      throw UserError.usage(
          "the CA expires at %s; give fewer --days, and change the CA"
              .formatted(signer.authority().expiry()));
    }
    Issued issued = signer.authority().issue("Cartwheel node", List.of(node.host()), lifetime);
    files.replace(file, issued.certificate() + issued.key());
  }

  private boolean needsNewIssuer(String identity, Signer present) {
    return plan.credentials().ca() == Stage.SWITCHED
        && present.certificate().issuerOf(identity).isEmpty();
  }

  private static String textOf(Path file) throws IOException {
    return Files.isRegularFile(file) ? TextFile.read(file) : "";
  }
}
