package io.cartwheel.server.process;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.transport.tls.TlsAcceptor;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's ports for Redis clients: ordinary and for Redis Cluster, each plain and with TLS. */
final class ClientPorts {
  private static final Logger log = LoggerFactory.getLogger(ClientPorts.class);

  private static final Duration FIRST_LEASE_WAIT = Duration.ofSeconds(5);
  private static final Duration LEASE_POLL = Duration.ofMillis(10);

  record Port(String setting, int number, boolean isForCluster, boolean usesTls) {}

  private ClientPorts() {}

  /** Those that are turned on. */
  static List<Port> of(Settings settings) {
    return Stream.of(
            new Port("resp.port", settings.number("resp.port"), false, false),
            new Port("resp.cluster-port", settings.clusterPort(), true, false),
            new Port("tls-port", settings.number("tls-port"), false, true),
            new Port("tls-cluster-port", settings.tlsClusterPort(), true, true))
        .filter(port -> port.number != 0)
        .toList();
  }

  /**
   * @throws UserError if a TLS port is out of range, or is another port of the node, or a setting
   *     of the {@link UnixSocket} is wrong
   */
  static void check(Settings settings) {
    var _ = UnixSocket.of(settings);
    List<Integer> taken =
        new ArrayList<>(
            List.of(settings.peerPort(), settings.number("sentinel.port"), settings.httpPort()));
    for (Port port : of(settings)) {
      if (port.usesTls && (port.number > 65535 || taken.contains(port.number))) {
        throw settings.wrong(
            port.setting,
            "a port up to 65535 that the node does not use otherwise; where they are empty, resp.cluster-port is resp.port + 1000, and tls-cluster-port is tls-port + 1000");
      }
      taken.add(port.number);
    }
  }

  /**
   * Keeps a starting gateway's ports closed until it serves. Libraries retry a refused connection,
   * but not the AUTH or SUBSCRIBE with which they restore one. The wait is short, so that clients
   * learn why a gateway cannot serve.
   */
  static void awaitFirstLease(RingView ring, BooleanSupplier lacksUsers) {
    long startNanos = System.nanoTime();
    while ((!servesAllKeys(ring) || lacksUsers.getAsBoolean())
        && System.nanoTime() - startNanos < FIRST_LEASE_WAIT.toNanos()) {
      LockSupport.parkNanos(LEASE_POLL.toNanos());
    }
  }

  /** The first lease can come before the links to the other members, while clients wait already. */
  private static boolean servesAllKeys(RingView ring) {
    return ring.ownership() != null
        && !ring.lacksLease()
        && Stream.of(Condition.NO_QUORUM, Condition.KEYS_WITHOUT_QUORUM)
            .noneMatch(ring.state()::has);
  }

  /**
   * The sockets that the service manager holds for this node.
   *
   * @throws UserError if the settings do not tell whether one of them needs TLS
   */
  static List<InheritedSocket> inherited(Settings settings) {
    List<InheritedSocket> sockets = InheritedSocket.allFor(settings);
    for (InheritedSocket socket : sockets) {
      if (socket.address() instanceof InetSocketAddress tcp
          && of(settings).stream().noneMatch(port -> port.number == tcp.getPort())) {
        throw UserError.usage(
            "the service manager listens on port "
                + tcp.getPort()
                + ", which is neither cartwheel.resp.port nor cartwheel.tls-port; change the setting, or ListenStream in the socket unit");
      }
    }
    return sockets;
  }

  /** The Unix socket that the node must create itself, or null. */
  static @Nullable UnixSocket ownUnixSocket(Settings settings, List<InheritedSocket> inherited) {
    UnixSocket own = UnixSocket.of(settings);
    return own == null || isCovered(UnixDomainSocketAddress.of(own.path()), inherited) ? null : own;
  }

  private static boolean isCovered(SocketAddress own, List<InheritedSocket> inherited) {
    return inherited.stream().anyMatch(socket -> socket.covers(own));
  }

  static void listen(
      Settings settings, List<InheritedSocket> inherited, RespServer resp, TlsAcceptor tls)
      throws IOException {
    for (InheritedSocket socket : inherited) {
      Optional<Port> port =
          of(settings).stream()
              .filter(one ->
                  socket.address() instanceof InetSocketAddress tcp && tcp.getPort() == one.number)
              .findAny();
      resp.adopt(
          socket.newChannel(),
          socket.address(),
          port.filter(Port::isForCluster).isPresent(),
          settings.number("tls-port"),
          port.filter(Port::usesTls).isPresent() ? tls : null);
      log.info("taking over the open socket {}", socket.address());
    }
    for (String host : settings.hosts("resp")) {
      for (Port port : of(settings)) {
        InetSocketAddress address = new InetSocketAddress(host, port.number);
        if (isCovered(address, inherited)) {
          continue;
        }
        if (port.usesTls) {
          resp.listenWithTls(address, port.isForCluster, settings.number("tls-port"), tls);
        } else if (port.isForCluster) {
          resp.listenForClusterClients(address);
        } else {
          resp.listen(address);
        }
      }
    }
    UnixSocket socket = ownUnixSocket(settings, inherited);
    if (socket != null) {
      socket.listen(staged -> resp.listenOnUnixSocket(staged, socket.path()));
      log.info("clients on this machine: {}", socket.path());
    }
    if (settings.number("tls-port") != 0) {
      log.info(
          "TLS clients: {}, TLS clients of Redis Cluster: {}",
          settings.tlsAnnounce().resp(),
          settings.tlsAnnounce().cluster());
    }
  }
}
