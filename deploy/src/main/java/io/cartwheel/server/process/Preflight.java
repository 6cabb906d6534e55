package io.cartwheel.server.process;

import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.AclSettings;
import io.cartwheel.resp.acl.Passwords;
import io.cartwheel.resp.acl.RuleException;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.resp.command.catalogue.Commands;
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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that are made before the data directory is converted. The release that wrote it can no
 * longer read it afterwards, so what can fail the start must fail here.
 */
public final class Preflight {
  private static final Logger log = LoggerFactory.getLogger(Preflight.class);

  private static final int CONNECT_MILLIS = 1_500;

  private Preflight() {}

  /**
   * @throws UserError if the node could not start
   */
  public static void check(Settings settings, Path data, List<InheritedSocket> inherited) {
    checkSettings(settings);
    ListenAddresses.of(settings).probe(inherited);
    Optional.ofNullable(ClientPorts.ownUnixSocket(settings, inherited))
        .ifPresent(UnixSocket::prepare);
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
    ListenAddresses.of(settings).checkDistinct();
    checkAclFile(settings);
    if (Files.isRegularFile(Path.of(settings.text("node.data-dir")))) {
      throw settings.wrong("node.data-dir", "a directory; this is a file");
    }
  }

  private static void checkAclFile(Settings settings) {
    String file = settings.text("aclfile");
    if (file.isEmpty()) {
      return;
    }
    // Only these two settings can make a rule invalid.
    byte[] password = settings.text("requirepass").getBytes(StandardCharsets.UTF_8);
    boolean allChannels = settings.text("acl-pubsub-default").equals("allchannels");
    AclSettings acl =
        new AclSettings(
            password.length == 0 ? Passwords.ANY : Passwords.of(password),
            Passwords.NONE,
            Map.of(),
            allChannels,
            0,
            null);
    try {
      AccessControl.checkFile(Path.of(file), Rights.catalogOf(Commands.table()), acl);
    } catch (RuleException e) {
      throw UserError.usage("cannot use aclfile: " + e.getMessage());
    }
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
}
