package io.cartwheel.server.install;

import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalLookupService;

/**
 * A machine with the Debian package.
 *
 * @param root of its file system
 */
public record Machine(Path root, ConfigDirectory config, ServiceManager services) {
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
        new Systemd());
  }

  Path resolve(String absolute) {
    return root.resolve(absolute.replaceFirst("^/+", ""));
  }
}
