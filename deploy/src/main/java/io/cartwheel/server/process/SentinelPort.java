package io.cartwheel.server.process;

import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.resp.acl.Users;
import io.cartwheel.resp.sentinel.SentinelServer;
import io.cartwheel.resp.sentinel.SentinelSettings;
import io.cartwheel.resp.server.Backend;
import io.cartwheel.resp.server.flow.ServerLimits;
import io.cartwheel.server.config.NodeConfig;
import io.cartwheel.server.config.NodeSecurity;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the settings {@code sentinel.*}, and opens the port that they describe. */
public final class SentinelPort {
  private static final Logger log = LoggerFactory.getLogger(SentinelPort.class);

  /** Its clients send a few short commands, and then only listen. */
  private static final String CLIENT_MEMORY = "16MiB";

  private SentinelPort() {}

  /**
   * @throws UserError naming the setting that is wrong
   */
  public static void check(Settings settings) {
    int port = settings.number("sentinel.port");
    List<Integer> others =
        List.of(settings.number("resp.port"), settings.clusterPort(), settings.peerPort());
    if (port != 0 && others.contains(port)) {
      throw settings.wrong(
          "sentinel.port", "another port than resp.port, resp.cluster-port and peer.port");
    }
    // Its clients use TLS either for both the Sentinel and the master, or for neither.
    if (port != 0
        && settings.number(settings.yes("sentinel.tls") ? "tls-port" : "resp.port") == 0) {
      throw settings.wrong("sentinel.tls", "yes with a tls-port, or no with a resp.port");
    }
    // Events separate the name from the addresses by spaces, and INFO by commas.
    if (!settings.text("sentinel.master-name").matches("[\\w.-]+")) {
      throw settings.wrong("sentinel.master-name", "letters, digits, and the characters . - _");
    }
    String announce = settings.text("sentinel.announce");
    if (!announce.isEmpty() && !Address.isValid(announce)) {
      throw settings.wrong("sentinel.announce", "host:port");
    }
  }

  /**
   * @return null if the port is turned off
   */
  static @Nullable SentinelServer open(
      Settings settings,
      Backend node,
      Users users,
      NettyLoops loops,
      FileBudget files,
      NodeSecurity security)
      throws IOException {
    int port = settings.number("sentinel.port");
    if (port == 0) {
      return null;
    }
    String announce = settings.announceBeside("sentinel.announce", settings.respAnnounce(), port);
    // Most clients send the data's password only to the master. So that password does not guard
    // this port, but it does show that clients on other machines are expected.
    String password = settings.text("sentinel.password");
    boolean hasDataPassword = !settings.text("requirepass").isEmpty();
    Settings own =
        settings
            .with("requirepass", password)
            .with("acl-recovery-password", "")
            // No service user logs in here.
            .with("acl-backup-password", "")
            .with("cluster.auto-join", "no")
            .with("protected-mode", hasDataPassword ? "no" : settings.text("protected-mode"))
            .with("clients.max-memory", CLIENT_MEMORY);
    SentinelServer server =
        new SentinelServer(
            node,
            new NodeConfig(
                own,
                null,
                FileBudget.sentinelClients(files.limit()),
                security,
                own::keyspaces,
                () -> Defaults.SAFE),
            new SentinelSettings(
                settings.text("sentinel.master-name"),
                announce,
                () ->
                    !password.isEmpty()
                        || (users.isOpen() && users.defaultAccount().permissions().isAll()),
                settings.yes("sentinel.tls") ? security.forClients() : null),
            loops,
            ServerLimits.of(settings.number("request-timeout")));
    server.start();
    for (String host : settings.hosts("resp")) {
      server.listen(new InetSocketAddress(host, port));
    }
    log.info("clients of Redis Sentinel: {}", announce);
    return server;
  }
}
