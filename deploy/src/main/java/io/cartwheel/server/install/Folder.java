package io.cartwheel.server.install;

import static io.cartwheel.server.setup.SettingsText.CA_FILE;
import static io.cartwheel.server.setup.SettingsText.IDENTITY_FILE;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.setup.History;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.support.TextFile;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The files that {@code cartwheel init} has written for one machine. */
public final class Folder {
  private final Path path;
  private final List<Role> roles;

  private Folder(Path path, List<Role> roles) {
    this.path = path;
    this.roles = roles;
  }

  /**
   * @throws UserError if it is no such folder
   */
  public static Folder open(Path path) throws IOException {
    if (Files.isDirectory(path) && !Files.isReadable(path)) {
      throw UserError.usage(path + " cannot be read; run this with sudo");
    }
    List<Role> roles =
        Stream.of(Role.values())
            .filter(role -> Files.isRegularFile(path.resolve(role.settingsFile())))
            .toList();
    if (roles.isEmpty()
        // The folders of a recovered directory have no certificate until its CA has changed.
        || Stream.of(IDENTITY_FILE, History.FILE).map(path::resolve).noneMatch(Files::isRegularFile)
        || !Files.isRegularFile(path.resolve(CA_FILE))) {
      throw UserError.usage(
          "%s is no machine's folder from cartwheel init; allowed: one with %s, %s, and %s or %s"
              .formatted(
                  path,
                  IDENTITY_FILE,
                  CA_FILE,
                  Role.MEMBER.settingsFile(),
                  Role.GATEWAY.settingsFile()));
    }
    Folder folder = new Folder(path.toRealPath(), roles);
    if (roles.contains(Role.MEMBER)
        && Path.of(folder.settings(Role.MEMBER).getOrDefault("node.data-dir", ""))
            .startsWith(folder.path)) {
      throw UserError.usage(
          path
              + " is for a trial on one machine, and holds its own data; start it as init has printed");
    }
    return folder;
  }

  /** The member first. */
  public List<Role> roles() {
    return roles;
  }

  Path path() {
    return path;
  }

  String read(String name) throws IOException {
    return TextFile.read(path.resolve(name));
  }

  Optional<String> identity() throws IOException {
    return Files.exists(path.resolve(IDENTITY_FILE))
        ? Optional.of(read(IDENTITY_FILE))
        : Optional.empty();
  }

  CaBundle authorities() throws IOException {
    return CaBundle.parse(read(CA_FILE));
  }

  History history() throws IOException {
    return History.read(path);
  }

  Map<String, String> settings(Role role) {
    return FileSettings.read(path.resolve(role.settingsFile()), warning -> {});
  }

  /** Deletes the files of init, but not their originals; returns a line that tells the outcome. */
  public String delete() throws IOException {
    Path parent = path.getParent();
    if (parent != null && SetupDirectory.existsAt(parent)) {
      return "Kept " + path + ", because it is the original.";
    }
    for (Role role : roles) {
      Files.delete(path.resolve(role.settingsFile()));
    }
    for (String name : List.of(IDENTITY_FILE, CA_FILE, History.FILE)) {
      Files.deleteIfExists(path.resolve(name));
    }
    try {
      Files.delete(path);
      return "Deleted " + path + ".";
    } catch (DirectoryNotEmptyException e) {
      return "Deleted the files of init in " + path + ", and kept the others.";
    }
  }
}
