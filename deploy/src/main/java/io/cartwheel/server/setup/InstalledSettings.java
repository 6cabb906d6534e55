package io.cartwheel.server.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import io.cartwheel.server.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * How the tools reach a cluster, according to the files of {@code init} that are installed on this
 * machine. They use only the members' TLS ports: a plain port, such as the gateway's, may belong to
 * another server, which must not get the password.
 */
public final class InstalledSettings {
  /** A mistake in any other setting must not keep the tools from the cluster. */
  private static final Set<String> USED =
      Set.of(
          "cluster.seeds",
          "requirepass",
          "resp.announce",
          "resp.bind",
          "resp.port",
          "tls-announce",
          "tls-ca-cert-file",
          "tls-cert-file",
          "tls-cluster",
          "tls-key-file",
          "tls-port");

  private final Role role;
  private final Settings settings;

  private InstalledSettings(Role role, Settings settings) {
    this.role = role;
    this.settings = settings;
  }

  /**
   * The member's settings, or else the gateway's. A file counts if it is readable, {@code init} has
   * written it, and TLS is still turned on in it.
   *
   * @param warnings told of such a file that is malformed
   */
  public static Optional<InstalledSettings> find(Path directory, Consumer<String> warnings) {
    for (Role role : List.of(Role.MEMBER, Role.GATEWAY)) {
      Path file = directory.resolve(role.settingsFile);
      try {
        if (isFromInit(file, role)) {
          Map<String, String> texts = FileSettings.read(file, warning -> {});
          texts.keySet().retainAll(USED);
          InstalledSettings found = new InstalledSettings(role, new Settings(texts));
          if (found.usesTls() && !found.members().isEmpty()) {
            return Optional.of(found);
          }
        }
      } catch (UserError e) {
        warnings.accept(file + " is ignored: " + e.getMessage());
      }
    }
    return Optional.empty();
  }

  private static boolean isFromInit(Path file, Role role) {
    try {
      return Files.isRegularFile(file)
          && Files.readString(file, ISO_8859_1).contains(SettingsText.heading(role));
    } catch (IOException unreadable) {
      return false;
    }
  }

  private boolean usesTls() {
    return !settings.text("tls-ca-cert-file").isEmpty()
        && (role == Role.MEMBER ? settings.number("tls-port") != 0 : settings.yes("tls-cluster"));
  }

  /** The address for tools of this machine's member; null if the machine has only a gateway. */
  public @Nullable Address ownMember() {
    return role == Role.MEMBER ? Address.parse(settings.tlsAnnounce().resp()) : null;
  }

  /** The addresses for tools of this machine's member, and then of the seeds. */
  public List<Address> members() {
    Stream<Address> seeds =
        settings.list("cluster.seeds").stream()
            .map(seed -> Address.parse(String.valueOf(seed)))
            .filter(Objects::nonNull)
            .filter(peer -> peer.port() > PlannedNode.PEER_OFFSET)
            .map(peer -> new Address(peer.host(), peer.port() - PlannedNode.PEER_OFFSET));
    return Stream.concat(Stream.ofNullable(ownMember()), seeds).distinct().toList();
  }

  /** The password of the user {@code default}; null if there is none. */
  public @Nullable String password() {
    return settings.text("requirepass").isEmpty() ? null : settings.text("requirepass");
  }

  public PemFile authorities() throws TlsFileException {
    return read("tls-ca-cert-file");
  }

  /** Trusts the cluster's CA, and offers the node's certificate to members that ask for one. */
  public SSLSocketFactory tls() throws TlsFileException {
    PemFile authorities = authorities();
    try {
      return ClientTls.of(authorities, read("tls-cert-file"), read("tls-key-file"));
    } catch (TlsFileException unusable) {
      // The tools are needed most when a node's certificate has expired.
      return ClientTls.of(authorities, null, null);
    }
  }

  private PemFile read(String setting) throws TlsFileException {
    return PemFile.read(setting, settings.text(setting));
  }
}
