package io.cartwheel.server.install;

import static io.cartwheel.server.setup.SettingsText.CA_FILE;

import io.cartwheel.server.setup.History;
import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.setup.ManagedSettings;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;

/**
 * Refuses a folder that would undo a routine, or that is another machine's.
 *
 * <p>Certificates arrive only by installs, so the revision of the machine's latest folder tells
 * whether another is older. A secret or a password also arrives by CONFIG SET. So a folder must
 * know the machine's value, as its own or as one that it replaces.
 */
record FolderChecks(Machine machine, InstallRequest request) {
  static UserError outdated(Folder folder, String reason) {
    return UserError.usage(
        "%s is outdated: %s. Copy the folder again from init's directory, and install that"
            .formatted(folder.path(), reason));
  }

  /** Whether the machine has a CA file, and that has no CA which the folder knows. */
  boolean isOtherCluster() throws IOException {
    // A missing CA is a file to mend, not a sign of another cluster.
    if (machine.config().read(CA_FILE).isEmpty()) {
      return false;
    }
    Folder folder = request.folder();
    CaBundle present = CaBundle.parse(machine.config().read(CA_FILE).orElseThrow());
    return present.issuerOf(folder.identity().orElse("")).isEmpty()
        && Collections.disjoint(present.fingerprints(), folder.authorities().fingerprints())
        && Collections.disjoint(present.fingerprints(), folder.history().list(Topic.OWN_CAS));
  }

  void requireNoRetiredAuthority() throws IOException {
    Folder folder = request.folder();
    History installed = History.read(machine.config().path());
    if (folder
        .authorities()
        .issuerOf(folder.identity().orElse(""))
        .filter(installed.list(Topic.RETIRED_CAS)::contains)
        .isPresent()) {
      throw outdated(folder, "its certificate is from a CA that has been replaced");
    }
  }

  /** For a folder of the cluster to which one of the machine's nodes belongs. */
  void requireLatestRevision() throws IOException {
    long offered = request.folder().history().revision();
    long installed = History.read(machine.config().path()).revision();
    if (offered < installed) {
      throw outdated(
          request.folder(),
          "it has revision %d, and this machine has had revision %d".formatted(offered, installed));
    }
  }

  /**
   * @param present what an installed node of the folder's cluster has
   */
  void requireKnownValues(Role role, ManagedSettings present) throws IOException {
    Folder folder = request.folder();
    History history = folder.history();
    ManagedSettings offered = ManagedSettings.of(folder.settings(role));
    if (present.secret().equals(offered.secret())) {
      if (present.oldSecret().isEmpty() && !offered.oldSecret().isEmpty()) {
        throw outdated(
            folder, "it still has the old secret, which the " + role.word() + " has dropped");
      }
    } else if (!present.secret().isEmpty() && !history.isFormerSecret(present.secret())) {
      throw unknown(role, "secret");
    }
    // A gateway may have a password of its own, and gets no other except by an install.
    if (role == Role.MEMBER
        && !present.password().isEmpty()
        && !present.password().equals(offered.password())
        && !history.isFormerPassword(present.password())) {
      throw unknown(role, "password");
    }
  }

  private UserError unknown(Role role, String what) {
    UserError plain =
        outdated(
            request.folder(),
            "the %s has a %s that the folder does not know".formatted(role.word(), what));
    return UserError.usage(
        plain.getMessage()
            + ". After a change by hand, first run cartwheel init --renew, with the new value in"
            + " cluster.conf and admin.env. If it is this machine that is behind, stop the node and"
            + " move "
            + machine.config().path().resolve(role.settingsFile())
            + " away");
  }

  /**
   * A member's name is fixed at its first start. The node's own checks refuse an IP address that
   * the machine lacks, but with a host name it listens on all addresses.
   *
   * @param present the role's installed settings
   */
  void requireOwnHost(Role role, Map<String, String> present) {
    String announced = request.folder().settings(role).getOrDefault("peer.announce", "");
    Address address = Address.parse(announced);
    if (address == null || request.isAlias() || announced.equals(present.get("peer.announce"))) {
      return;
    }
    String host = address.host();
    if (!host.equals("localhost")
        && !NetUtil.isValidIpV4Address(host)
        && !NetUtil.isValidIpV6Address(host)
        && !machine.hasName().test(host)) {
      throw UserError.usage(
          ("%s is for the host %s, and that name does not lead to this machine; install this"
                  + " machine's own folder, or give --alias if others reach it by that name")
              .formatted(request.folder().path(), host));
    }
  }
}
