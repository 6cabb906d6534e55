package io.cartwheel.server.rotation;

import static io.cartwheel.server.settings.SecuritySettings.LOCK_OUT;
import static io.cartwheel.server.settings.SecuritySettings.OLD_SECRET;
import static io.cartwheel.server.settings.SecuritySettings.SECRET;

import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.Rotating;
import io.cartwheel.server.setup.Stage;
import io.cartwheel.server.support.Fingerprint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code cluster.secret}. A node accepts two, and peers need one in common. */
final class SecretSubject implements Subject {
  private static final List<String> SAVE = List.of("CONFIG", "REWRITE");

  /** How a member's refusal begins when a connected peer lacks the secrets. */
  private static final String LOSES_PEER = "the node would lose";

  @Override
  public String word() {
    return "secret";
  }

  @Override
  public Stage stage(Credentials credentials) {
    return credentials.secret().stage();
  }

  @Override
  public boolean concernsLinkedSites() {
    return false;
  }

  @Override
  public void offer(List<Site> sites) throws IOException {
    for (Site site : sites) {
      if (stage(site.credentials()) == Stage.SETTLED) {
        site.directory().save(site.credentials().offeringSecret(Rotating.newSecret()));
      }
    }
  }

  @Override
  public void settle(List<Site> sites) throws IOException {
    for (Site site : sites) {
      site.directory().save(site.credentials().withSecretAt(Stage.SETTLED));
    }
  }

  @Override
  public List<String> deliver(Site site, List<Site> all, ClusterNodes survey, boolean locksOut)
      throws IOException {
    Rotating secret = site.credentials().secret();
    List<String> failures = new ArrayList<>();
    // A member keeps its secret as the old one, so all get the new one before any drops that.
    for (NodeView member : survey.reached()) {
      if (!hasSaved(member, secret)) {
        List<String> set = configSet(locksOut, SECRET, secret.current());
        Stream.ofNullable(site.send(member, List.of(set, SAVE))).forEach(failures::add);
      }
    }
    if (secret.stage() == Stage.SETTLED) {
      List<String> drop = configSet(locksOut, SECRET, secret.current(), OLD_SECRET, "");
      for (NodeView member : survey.reached()) {
        Stream.ofNullable(site.send(member, List.of(drop, SAVE))).forEach(failures::add);
      }
    } else if (failures.isEmpty() && survey.reached().equals(survey.members())) {
      // From now on one install finishes a gateway.
      site.directory().save(site.credentials().withSecretAt(Stage.SWITCHED));
    }
    return failures.stream().map(SecretSubject::withAdvice).toList();
  }

  private static String withAdvice(String failure) {
    return failure.contains(LOSES_PEER)
        ? failure + "; to disconnect that node, give --force"
        : failure;
  }

  private static List<String> configSet(boolean locksOut, String... pairs) {
    List<String> words = new ArrayList<>(List.of("CONFIG", "SET"));
    words.addAll(List.of(pairs));
    words.addAll(locksOut ? List.of(LOCK_OUT, "yes") : List.of());
    return words;
  }

  private static boolean hasSaved(NodeView member, Rotating secret) {
    return !member.hasUnsavedSecret()
        && member
            .credentials()
            .filter(has -> has.secret().equals(Fingerprint.of(secret.current())))
            .isPresent();
  }

  @Override
  public Optional<Lack> lack(Site site, NodeView node, ReportedCredentials has) {
    Credentials wanted = site.credentials();
    if (!has.secret().equals(Fingerprint.ofSecret(wanted.secret().current()))) {
      return Optional.of(new Lack(node, "lacks the new secret", true));
    } else if (node.hasUnsavedSecret()) {
      return Optional.of(new Lack(node, "has another secret in its settings", true));
    }
    return node.acceptsOldSecret() && wanted.oldSecretOf(node.role()).isEmpty()
        ? Optional.of(new Lack(node, "still accepts the old secret", false))
        : Optional.empty();
  }

  @Override
  public String describe(Stage stage) {
    return stage == Stage.SETTLED
        ? "The directory has one secret."
        : "The directory has a new secret, and the members also accept the old one.";
  }
}
