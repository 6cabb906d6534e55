package io.cartwheel.server.rotation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.History;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.Rotating;
import io.cartwheel.server.setup.Stage;
import io.cartwheel.server.support.Fingerprint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The password of {@code default}. Two can overlap only as ACL rules, which all nodes and linked
 * sites share. The nodes then ignore {@code requirepass}, but the tools and backups of a machine
 * still read it from its settings.
 */
final class PasswordSubject implements Subject {
  @Override
  public String word() {
    return "password";
  }

  @Override
  public Stage stage(Credentials credentials) {
    return credentials.password().stage();
  }

  @Override
  public boolean concernsLinkedSites() {
    return true;
  }

  @Override
  public List<Lack> harmedByOffer(Site site, ClusterNodes survey) {
    Credentials credentials = site.credentials();
    if (credentials.history().isPasswordShared()) {
      return List.of();
    }
    List<String> known =
        new ArrayList<>(credentials.history().list(History.Topic.FORMER_PASSWORDS));
    known.add(Fingerprint.ofSecret(credentials.password().current()));
    survey.acceptedPasswords().stream().filter(survey::doAllAccept).forEach(known::add);
    return survey.nodes().stream()
        .filter(node ->
            node.credentials()
                .filter(has -> !node.requiresLogin() || !known.contains(has.password()))
                .isPresent())
        .map(node -> new Lack(node, "lets its clients in with another password, or none", true))
        .toList();
  }

  /** A copy of the directory, or a recovered one, may lack the applications' password. */
  @Override
  public List<Lack> harmedByFinish(List<Site> all, ClusterNodes survey) {
    List<String> unknown = new ArrayList<>(survey.acceptedPasswords());
    for (Site site : all) {
      unknown.remove(Fingerprint.of(site.credentials().password().current()));
      unknown.removeAll(site.credentials().history().list(History.Topic.FORMER_PASSWORDS));
    }
    return survey.reached().stream()
        .filter(member -> !unknown.isEmpty())
        .map(
            member -> new Lack(member, "accepts a password that the directory does not know", true))
        .toList();
  }

  @Override
  public boolean isHalfFinished(Site site, ClusterNodes survey) {
    List<String> former = site.credentials().history().list(History.Topic.FORMER_PASSWORDS);
    return stage(site.credentials()) == Stage.SETTLED
        && survey.acceptedPasswords().stream().anyMatch(former::contains);
  }

  @Override
  public void offer(List<Site> sites) throws IOException {
    String next =
        sites.stream()
            .map(site -> site.credentials().password())
            .filter(password -> password.stage() != Stage.SETTLED)
            .map(Rotating::current)
            .findFirst()
            .orElseGet(Rotating::newPassword);
    for (Site site : sites) {
      Rotating password = site.credentials().password();
      if (password.stage() == Stage.SETTLED && !password.current().equals(next)) {
        site.directory().save(site.credentials().offeringPassword(next));
      }
    }
  }

  @Override
  public void settle(List<Site> sites) throws IOException {
    for (Site site : sites) {
      site.directory().save(site.credentials().withPasswordSettled());
    }
  }

  @Override
  public List<String> deliver(Site site, List<Site> all, ClusterNodes survey, boolean locksOut) {
    // A node that is cut off, or waits to join, would keep its change until it merges with later
    // ones, into only the passwords that both sides have.
    List<NodeView> majority = survey.majority();
    Optional<NodeView> ready = majority.stream().filter(NodeView::isReady).findFirst();
    if (ready.isEmpty()) {
      return survey.reached().isEmpty()
          ? List.of()
          : List.of("no member is ready, so none has been given the new password");
    }
    Rotating password = site.credentials().password();
    if (password.stage() == Stage.SETTLED) {
      // At the first member, this also ends the old password in the whole cluster.
      List<List<String>> commands =
          List.of(
              List.of("CONFIG", "SET", "requirepass", password.current()),
              List.of("CONFIG", "REWRITE"));
      return majority.stream()
          .map(member -> site.send(member, commands))
          .filter(Objects::nonNull)
          .toList();
    }
    List<String> accepted = survey.acceptedPasswords();
    if (accepted.contains(Fingerprint.of(password.current()))
        && !accepted.contains(Fingerprint.of(password.old()))) {
      // Another copy of the directory has finished this rotation.
      return List.of();
    }
    List<String> rule = new ArrayList<>(List.of("ACL", "SETUSER", "default"));
    // Linked sites have had a password each, and must keep it beside the new one.
    all.stream()
        .map(one -> one.credentials().password())
        .flatMap(one -> Stream.of(one.old(), one.current()))
        .filter(one -> !one.isEmpty())
        .distinct()
        .forEach(one -> rule.add("#" + Fingerprint.sha256(one.getBytes(UTF_8))));
    return Stream.ofNullable(site.send(ready.get(), List.of(rule))).toList();
  }

  @Override
  public Optional<Lack> lack(Site site, NodeView node, ReportedCredentials has) {
    Credentials wanted = site.credentials();
    boolean getsItAtTheEnd = node.role() == Role.MEMBER && stage(wanted) != Stage.SETTLED;
    boolean isOutdated =
        wanted.history().isPasswordShared()
            ? !has.password().equals(Fingerprint.ofSecret(wanted.password().current()))
            : wanted.history().list(History.Topic.FORMER_PASSWORDS).contains(has.password());
    return isOutdated && !getsItAtTheEnd
        ? Optional.of(new Lack(node, "has an old password in its settings", true))
        : Optional.empty();
  }

  @Override
  public String describe(Stage stage) {
    return stage == Stage.SETTLED
        ? "The directory has one password."
        : "The directory has a new password, and the old one still works. Before you finish, give"
            + " the\napplications the password in admin.env, and Prometheus the new prometheus.yml.";
  }
}
