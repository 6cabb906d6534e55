package io.cartwheel.server.setup;

import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Fingerprint;
import java.util.List;

/**
 * The part of a plan that rotations change. The keys and certificates of the CAs have files of
 * their own; see {@link AuthorityFiles}.
 */
public record Credentials(Rotating secret, Rotating password, Stage ca, History history) {
  static Credentials random() {
    return new Credentials(
        Rotating.settled(Rotating.newSecret()),
        Rotating.settled(Rotating.newPassword()),
        Stage.SETTLED,
        History.NONE);
  }

  /** What a node's {@code cluster.old-secret} is to be. */
  public String oldSecretOf(Role role) {
    return role == Role.GATEWAY && secret.stage() == Stage.SWITCHED ? "" : secret.old();
  }

  public Credentials offeringSecret(String next) {
    History longer = history.plus(Topic.FORMER_SECRETS, List.of(Fingerprint.of(secret.current())));
    return new Credentials(secret.offering(next), password, ca, longer);
  }

  public Credentials offeringPassword(String next) {
    History longer =
        history
            .plus(Topic.FORMER_PASSWORDS, List.of(Fingerprint.of(password.current())))
            .withSharedPassword();
    return new Credentials(secret, password.offering(next), ca, longer);
  }

  public Credentials withSecretAt(Stage stage) {
    return new Credentials(secret.at(stage), password, ca, history);
  }

  public Credentials withPasswordSettled() {
    return new Credentials(secret, password.at(Stage.SETTLED), ca, history);
  }

  Credentials withCaAt(Stage stage) {
    return new Credentials(secret, password, stage, history);
  }

  Credentials with(History next) {
    return new Credentials(secret, password, ca, next);
  }

  /** Makes the folders that were written before outdated. */
  Credentials revised() {
    return with(history.withRevision(history.revision() + 1));
  }
}
