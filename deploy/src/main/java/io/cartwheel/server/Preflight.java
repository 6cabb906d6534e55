package io.cartwheel.server;

import io.cartwheel.cluster.membership.DirectoryOwner;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.server.settings.SecuritySettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.settings.SiteSettings;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageEngine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that are made before the data directory is converted. The release that wrote it can no
 * longer read it afterwards, so what can fail the start must fail here.
 */
final class Preflight {
  private static final Logger log = LoggerFactory.getLogger(Preflight.class);

  private static final int CONNECT_MILLIS = 1_500;

  private Preflight() {}

  /**
   * @throws UserError if the node could not start
   */
  static void check(Settings settings, Path data) {
    checkSettings(settings);
    List<InetSocketAddress> taken = new ArrayList<>();
    for (String host : settings.hosts("peer")) {
      probe("peers at", new InetSocketAddress(host, settings.peerPort()), "", taken);
    }
    for (String host : settings.hosts("resp")) {
      for (ClientPorts.Port port : ClientPorts.of(settings)) {
        // Nobody may have set a port for cluster clients, so an error says where it comes from.
        String advice =
            port.isForCluster() ? " with cartwheel." + port.setting() + ", 0 for none" : "";
        probe("clients on", new InetSocketAddress(host, port.number()), advice, taken);
      }
      if (settings.number("sentinel.port") != 0) {
        probe(
            "clients on", new InetSocketAddress(host, settings.number("sentinel.port")), "", taken);
      }
    }
    SiteSettings site = new SiteSettings(settings);
    for (String host : site.port() == 0 ? List.<String>of() : settings.hosts("site")) {
      probe("other sites at", new InetSocketAddress(host, site.port()), "", taken);
    }
    // If the default port for HTTP is taken, the node only warns.
    for (String host : settings.hosts("http")) {
      if (settings.isSet("http.port") && settings.httpPort() != 0) {
        String advice = " with cartwheel.http.port, 0 for none";
        probe("HTTP on", new InetSocketAddress(host, settings.httpPort()), advice, taken);
      }
    }
    checkSecret(settings, data);
  }

  /** The part of {@link #check} that needs neither ports nor the data directory. */
  static void checkSettings(Settings settings) {
    try {
      Io.named(settings.text("node.io")).requireAvailable();
    } catch (Io.UnavailableException e) {
      throw unavailable(e);
    }
    SentinelPort.check(settings);
    ClientPorts.check(settings);
    new SiteSettings(settings).check();
  }

  /** The warning for a secret that anybody can know; null if it is another, or does no harm. */
  static @Nullable String secretProblem(Settings settings) {
    if (settings.peersAreLocal()
        || !settings.text("cluster.secret").equals(SecuritySettings.SAMPLE_SECRET)) {
      return null;
    }
    return "setting cartwheel.cluster.secret is the sample file's, so whoever reaches the peer port can"
        + " read and change all data; set another on all nodes, as from openssl rand -hex 32";
  }

  /** Makes the node's own checks of its partitions and names, which a used directory has stored. */
  static void checkOwner(Settings given, StorageEngine unconverted, boolean isCheckpoint) {
    NodeStore store =
        NodeStore.open(
            unconverted, given.number("cluster.partitions"), new SecureRandom()::nextLong);
    DirectoryOwner stored = DirectoryOwner.stored(store);
    if (stored != null) {
      Settings settings = StoredNames.withOwner(given, stored);
      // A checkpoint may take a new cluster name.
      String cluster = isCheckpoint ? stored.clusterName() : settings.text("cluster.name");
      new DirectoryOwner(cluster, new NodeName(settings.nodeName())).claim(store);
    }
  }

  static UserError unavailable(Io.UnavailableException failure) {
    return new UserError(
        UserError.OTHER, failure.getMessage() + "; choose another with cartwheel.node.io");
  }

  private static void checkSecret(Settings settings, Path data) {
    String problem = secretProblem(settings);
    if (problem == null) {
      return;
    }
    // No node of a new cluster gets past this point, so a seed that runs is of an existing one.
    Stream<Address> seeds =
        settings.list("cluster.seeds").stream()
            .map(seed -> Objects.requireNonNull(Address.parse(seed.toString())));
    if (!DataDirectory.exists(data) && seeds.noneMatch(Preflight::isRunning)) {
      throw UserError.usage(
          problem + ". To join a cluster that has this secret, start one of the seeds first");
    }
    log.warn(problem);
  }

  private static boolean isRunning(Address seed) {
    try {
      return Stream.of(InetAddress.getAllByName(seed.host()))
          .anyMatch(host -> accepts(new InetSocketAddress(host, seed.port())));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private static boolean accepts(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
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
