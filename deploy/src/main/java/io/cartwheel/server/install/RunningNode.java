package io.cartwheel.server.install;

import static io.cartwheel.server.settings.SecuritySettings.OLD_SECRET;
import static io.cartwheel.server.settings.SecuritySettings.SECRET;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.Logins;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.History;
import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.setup.ManagedSettings;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.Fingerprint;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/**
 * Gives a node that runs the secret and the password of its folder, by the commands that an
 * operator would type. The node's state decides what is sent, so a second run sends what the first
 * has not.
 *
 * @param settings those that are installed, and have not been changed yet
 */
record RunningNode(Machine machine, InstallRequest request, Role role, Settings settings) {
  /**
   * @return what the operator should know; a line each
   * @throws UserError if the node refuses the secret, or has a newer one
   */
  List<String> update(ManagedSettings next) throws IOException {
    History history = request.folder().history();
    if (history.list(Topic.FORMER_SECRETS).isEmpty() && !history.isPasswordShared()) {
      return List.of();
    }
    List<String> notes = new ArrayList<>();
    try {
      ServerUrl url = url();
      List<String> passwords =
          Stream.of(settings.text(ManagedSettings.PASSWORD), next.password(), "")
              .distinct()
              .toList();
      try (NodeClient node = request.logins().connect(url, passwords)) {
        Map<String, String> info = Replies.infoFields(node.text("INFO", "ring"));
        if (needsSecret(info, next, history)) {
          setSecret(node, next);
          notes.add("The %s uses the folder's secret now.".formatted(role.word()));
        }
        if (needsPassword(url, info, next, history)) {
          String hash = Fingerprint.sha256(next.password().getBytes(UTF_8));
          node.reply("ACL", "SETUSER", "default", "#" + hash);
          notes.add("The cluster accepts the folder's password now.");
        }
      }
    } catch (IOException e) {
      notes.add(
          ("Could not update the running %s: %s.\nIf cartwheel rotate status still names it, restart"
                  + " it%s: sudo systemctl restart %s")
              .formatted(
                  role.word(),
                  e.getMessage(),
                  role == Role.MEMBER ? ", once the other members are up" : "",
                  role.service()));
    }
    return notes;
  }

  private boolean needsSecret(Map<String, String> info, ManagedSettings next, History history) {
    List<String> former = history.list(Topic.FORMER_SECRETS);
    String inUse = ReportedCredentials.ofInfo(info).map(ReportedCredentials::secret).orElse("");
    if (former.isEmpty() || next.secret().isEmpty()) {
      return false;
    } else if (inUse.equals(Fingerprint.of(next.secret()))) {
      return next.oldSecret().isEmpty() && "1".equals(info.get("transport_old_secret"));
    } else if (inUse.isEmpty() || former.contains(inUse)) {
      return true;
    }
    throw FolderChecks.outdated(
        request.folder(),
        "the " + role.word() + " runs with a secret that the folder does not know");
  }

  private void setSecret(NodeClient node, ManagedSettings next) throws IOException {
    try {
      node.reply("CONFIG", "SET", SECRET, next.secret(), OLD_SECRET, next.oldSecret());
    } catch (ErrorReplyException e) {
      throw new UserError(
          UserError.OTHER,
          "the %s is not updated, because it refuses the secret: %s. See cartwheel rotate status"
              .formatted(role.word(), e.withoutArguments()));
    }
  }

  /**
   * All nodes share the ACL, so this holds only if {@code rotate} has reached no member. A node
   * that is cut off gets the rule from the others; a change there would conflict with it.
   */
  private boolean needsPassword(
      ServerUrl url, Map<String, String> info, ManagedSettings next, History history)
      throws IOException {
    if (!history.isPasswordShared()
        || request.logins().user() != null
        || !history.isFormerPassword(settings.text(ManagedSettings.PASSWORD))
        || !"ok".equals(info.get("state"))) {
      return false;
    }
    try {
      Logins.DEFAULT_USER.connect(url, List.of(next.password())).close();
      return false;
    } catch (ErrorReplyException rejected) {
      return true;
    }
  }

  /** Nothing is sent before a certificate, or the owner of the port, has shown whose it is. */
  private ServerUrl url() throws IOException {
    InetAddress bound = InetAddress.getByName(settings.hosts("resp").get(0));
    InetAddress address = bound.isAnyLocalAddress() ? NetUtil.LOCALHOST4 : bound;
    String host = NetUtil.toAddressString(address);
    int tlsPort = settings.number("tls-port");
    if (tlsPort != 0) {
      Address announced = Address.parse(settings.peerAnnounce());
      String name = announced == null ? host : announced.host();
      return new ServerUrl(name, tlsPort, null).withTls(tls()).at(host, tlsPort, name);
    }
    int port = settings.number("resp.port");
    if (!machine.services().listensAt(role, new InetSocketAddress(address, port))) {
      throw new IOException("it is not the one that listens at " + new Address(host, port));
    }
    return new ServerUrl(host, port, null);
  }

  private SSLSocketFactory tls() throws IOException {
    return ClientTls.of(read("tls-ca-cert-file"), read("tls-cert-file"), read("tls-key-file"));
  }

  private PemFile read(String setting) throws IOException {
    return PemFile.read(setting, settings.text(setting));
  }
}
