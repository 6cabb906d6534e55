package io.cartwheel.server.setup;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Fingerprint;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import io.cartwheel.server.tls.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the files that are installed on a member's machine tell of the plan that they came from. */
public final class RecoveredPlan {
  private final Settings settings;
  private final ManagedSettings managed;
  private final CaBundle trusted;
  private final History history;
  private final @Nullable SitePlan site;

  private RecoveredPlan(Map<String, String> texts, CaBundle trusted, History history) {
    this.settings = new Settings(texts);
    this.managed = ManagedSettings.of(texts);
    this.trusted = trusted;
    this.history = history;
    this.site = SitePlan.of(texts, trusted).orElse(null);
  }

  /**
   * @throws UserError if the directory has no member's settings from {@code init}
   */
  public static RecoveredPlan read(Path installed) throws IOException {
    if (InstalledSettings.find(installed, warning -> {})
        .map(InstalledSettings::ownMember)
        .isEmpty()) {
      throw new UserError(
          UserError.ENVIRONMENT,
          "%s has no member's settings from init that you can read; run this with sudo on a member"
              .formatted(installed));
    }
    Map<String, String> texts =
        FileSettings.read(installed.resolve(Role.MEMBER.settingsFile), warning -> {});
    CaBundle trusted = new CaBundle(pem(texts, "tls-ca-cert-file").certificates());
    History history = History.read(installed);
    List<String> issuer = trusted.issuerOf(pem(texts, "tls-cert-file").text()).stream().toList();
    return new RecoveredPlan(texts, trusted, history.plus(Topic.OWN_CAS, issuer));
  }

  private static PemFile pem(Map<String, String> texts, String setting) throws IOException {
    return PemFile.read(setting, texts.getOrDefault(setting, ""));
  }

  @Nullable SitePlan site() {
    return site;
  }

  public CaBundle trusted() {
    return trusted;
  }

  /**
   * @param passwords the fingerprints of those in the members' settings that no longer work
   */
  public ClusterPlan toPlan(List<PlannedNode> nodes, Collection<String> passwords) {
    if (managed.secret().isEmpty() || managed.password().isEmpty()) {
      throw UserError.usage("the member's settings lack cluster.secret or requirepass");
    }
    // Other machines may have later revisions than this one, but none as high as the time.
    History recovered =
        history
            .withRevision(Math.max(history.revision() + 1, Instant.now().getEpochSecond()))
            .plus(Topic.FORMER_PASSWORDS, passwords)
            .minus(Topic.FORMER_PASSWORDS, List.of(Fingerprint.of(managed.password())))
            .plus(Topic.REMOVED_SEEDS, List.of(managed.seeds().split(",", -1)))
            .minus(Topic.REMOVED_SEEDS, ClusterPlan.seedsOf(nodes));
    boolean isRotating = !managed.oldSecret().isEmpty();
    Credentials settled =
        new Credentials(
            Rotating.settled(isRotating ? managed.oldSecret() : managed.secret()),
            Rotating.settled(managed.password()),
            Stage.SETTLED,
            recovered);
    return new ClusterPlan(
        settings.text("cluster.name"),
        isRotating ? settled.offeringSecret(managed.secret()) : settled,
        KeyspacePlan.of(settings),
        nodes);
  }
}
