package io.cartwheel.server.process;

import io.cartwheel.server.config.NodeSecurity;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The checks of a start, without the start. They change nothing. */
public final class DryRun {
  private DryRun() {}

  /**
   * Tests the settings and the files that they name. It uses neither the node's ports nor its data,
   * so it can run beside the node.
   *
   * @throws UserError as a start would
   */
  public static void check(Settings given) {
    Settings settings = StoredNames.withDirectory(given);
    long heapBytes = Runtime.getRuntime().maxMemory();
    settings.checkFits(heapBytes);
    FileBudget files = FileBudget.of(settings, FileBudget.processLimit());
    Preflight.checkSettings(settings);
    String plugins = settings.text("node.plugins-dir");
    try (NodeSecurity security = new NodeSecurity(settings, new HdrMetricRegistry())) {
      settings.engines().check(plugins.isEmpty() ? null : Path.of(plugins), files.engineFiles());
      settings.toNodeSettings(settings.waitingBytes(heapBytes), security.forPeers());
    } catch (StorageException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Tests the ports and the data directory of a stopped node.
   *
   * @throws UserError as a start would
   */
  public static void checkMachine(Settings given) {
    Settings settings = StoredNames.withDirectory(given);
    ListenAddresses.of(settings).probe(List.of());
    Path data = Path.of(settings.text("node.data-dir"));
    ClusterVersionFile.check(data);
    try {
      // Some engines write no files of their own beside that of the version.
      DataDirectory.check(data, ClusterVersionFile.exists(data));
    } catch (StorageException e) {
      throw new UserError(UserError.OTHER, String.valueOf(e.getMessage()));
    }
  }

  /** What would not fail a start, but is probably a mistake. */
  public static List<String> warnings(Settings settings) {
    return Stream.concat(
            Stream.ofNullable(Preflight.secretProblem(settings)),
            Stream.ofNullable(seedProblem(settings)))
        .toList();
  }

  /**
   * The default peer port follows the port for clients, so it can move away from the seeds
   * unnoticed.
   */
  private static @Nullable String seedProblem(Settings settings) {
    Address own = Address.parse(settings.peerAnnounce());
    if (settings.isGateway() || own == null) {
      return null;
    }
    List<Address> onThisHost =
        settings.list("cluster.seeds").stream()
            .map(seed -> Objects.requireNonNull(Address.parse(seed.toString())))
            .filter(seed -> isSameHost(seed.host(), own.host()))
            .toList();
    // Behind NAT the announced port may differ, but a port that follows tls-port is rarely mapped.
    boolean followsTlsPort = settings.number("resp.port") == 0 && settings.number("peer.port") == 0;
    int announced = followsTlsPort ? settings.peerPort() : own.port();
    if (onThisHost.isEmpty()
        || onThisHost.stream()
            .anyMatch(seed -> seed.port() == announced || seed.port() == settings.peerPort())) {
      return null;
    }
    return "the seed %s names this host, but this node's peer port is %d; unless another node listens there, set cartwheel.peer.port = %d"
        .formatted(onThisHost.get(0), settings.peerPort(), onThisHost.get(0).port());
  }

  private static boolean isSameHost(String one, String other) {
    try {
      return one.equalsIgnoreCase(other)
          || !Collections.disjoint(
              List.of(InetAddress.getAllByName(one)), List.of(InetAddress.getAllByName(other)));
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
