package io.cartwheel.server.install;

import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * A machine with the Debian package.
 *
 * @param root of its file system
 * @param hasName whether a host name is the machine's
 */
public record Machine(
    Path root, ConfigDirectory config, ServiceManager services, Predicate<String> hasName) {
  /** The services' user and group. */
  static final String USER = "cartwheel";

  /**
   * @throws UserError if this machine lacks the package or systemd, or this process is not root's
   */
  public static Machine local() throws IOException {
    Path config = Path.of("/etc/cartwheel");
    if (!Files.isDirectory(Path.of("/run/systemd/system"))
        || !Files.isDirectory(config)
        || !Files.exists(Path.of(Systemd.LAUNCHER))) {
      throw new UserError(
          UserError.ENVIRONMENT,
          "install needs Cartwheel's Debian package and a running systemd; without them, start the"
              + " node from its folder with server --config or gateway --config");
    } else if (!"root".equals(System.getProperty("user.name"))) {
      throw new UserError(UserError.ENVIRONMENT, "install needs root; run it with sudo");
    }
    UserPrincipalLookupService names = FileSystems.getDefault().getUserPrincipalLookupService();
    return new Machine(
        Path.of("/"),
        new ConfigDirectory(
            config, names.lookupPrincipalByName(USER), names.lookupPrincipalByGroupName(USER)),
        new Systemd(),
        Machine::isLocalName);
  }

  /** A name is the machine's if it leads to one of its addresses, or begins with its host name. */
  private static boolean isLocalName(String name) {
    try {
      String own = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
      if (name.equalsIgnoreCase(own)
          || name.toLowerCase(Locale.ROOT).startsWith(own.toLowerCase(Locale.ROOT) + ".")) {
        return true;
      }
      for (InetAddress address : InetAddress.getAllByName(name)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          return true;
        }
      }
      return false;
    } catch (IOException unknown) {
      return false;
    }
  }

  Path resolve(String absolute) {
    return root.resolve(absolute.replaceFirst("^/+", ""));
  }
}
