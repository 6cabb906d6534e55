package io.cartwheel.server;

import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that are made before the data directory is opened. Opening converts a directory of an
 * earlier release, which can then no longer read it; so what can fail the start must fail here.
 */
final class Preflight {
  private static final Logger log = LoggerFactory.getLogger(Preflight.class);

  /** In deploy/conf/cartwheel.conf, so everybody knows it. */
  private static final String SAMPLE_SECRET = "change-me";

  private Preflight() {}

  /**
   * @throws UserError if the node could not start
   */
  static void check(Settings settings, Path data) {
    checkSecret(settings, data);
    try {
      Io.named(settings.text("node.io")).requireAvailable();
    } catch (Io.UnavailableException e) {
      throw unavailable(e);
    }
    List<InetSocketAddress> taken = new ArrayList<>();
    for (String host : settings.hosts("peer")) {
      probe("peers at", new InetSocketAddress(host, settings.peerPort()), "", taken);
    }
    for (String host : settings.hosts("resp")) {
      probe("clients on", new InetSocketAddress(host, settings.number("resp.port")), "", taken);
      if (settings.clusterPort() != 0) {
        // Nobody may have set this port, so an error says where it comes from.
        String advice = " with cartwheel.resp.cluster-port, 0 for none";
        probe("clients on", new InetSocketAddress(host, settings.clusterPort()), advice, taken);
      }
    }
  }

  static UserError unavailable(Io.UnavailableException failure) {
    return new UserError(
        UserError.OTHER, failure.getMessage() + "; choose another with cartwheel.node.io");
  }

  private static void checkSecret(Settings settings, Path data) {
    if (settings.peersAreLocal() || !settings.text("cluster.secret").equals(SAMPLE_SECRET)) {
      return;
    }
    String problem =
        "setting cartwheel.cluster.secret is the sample file's, so whoever reaches the peer port can"
            + " read and change all data; set another on all nodes, as from openssl rand -hex 32";
    if (!DataDirectory.exists(data)) {
      throw UserError.usage(problem);
    }
    log.warn(problem);
  }

  /** Binds without listening, so that nobody can connect to a socket that is about to close. */
  private static void probe(
      String whom, InetSocketAddress address, String advice, List<InetSocketAddress> taken) {
    String obstacle = "the bind setting has this address twice, or beside a wildcard";
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
      if (taken.stream().noneMatch(other -> overlap(address, other))) {
        taken.add(address);
        return;
      }
    } catch (IOException e) {
      obstacle = NettyLoops.whyNotBound(e) + advice;
    }
    throw new UserError(
        UserError.OTHER,
        "cannot listen for %s %s, port %d: %s"
            .formatted(whom, address.getHostString(), address.getPort(), obstacle));
  }

  private static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
    return one.getPort() == other.getPort()
        && (one.equals(other)
            || one.getAddress().isAnyLocalAddress()
            || other.getAddress().isAnyLocalAddress());
  }
}
