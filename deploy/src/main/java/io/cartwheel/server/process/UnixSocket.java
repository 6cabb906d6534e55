package io.cartwheel.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import org.jspecify.annotations.Nullable;

/**
 * The Unix socket for Redis clients.
 *
 * @param mode its permission bits; 0 to leave them to the umask
 * @param group null for the group of the process
 */
public record UnixSocket(Path path, int mode, @Nullable GroupPrincipal group) {
  /** The limit of macOS; Linux allows four bytes more. Netty would cut a longer path short. */
  private static final int MAX_PATH_BYTES = 103;

  /** A service's umask would leave the socket's group without any right. */
  private static final String GROUP_MODE = "660";

  private static final String MODE_ATTRIBUTE = "unix:mode";
  private static final int FILE_TYPE_BITS = 0xf000;
  private static final int SOCKET_TYPE = 0xc000;

  /**
   * Null if there is to be none.
   *
   * @throws UserError if a setting is wrong
   */
  public static @Nullable UnixSocket of(Settings settings) {
    String digits = Integer.toString(settings.number("unixsocketperm"));
    if (!digits.matches("[0-7]+")) {
      throw settings.wrong("unixsocketperm", "octal digits, such as 770");
    } else if (settings.text("unixsocket").isEmpty()) {
      return null;
    }
    Path path = Path.of(settings.text("unixsocket")).toAbsolutePath();
    if (path.toString().getBytes(UTF_8).length > MAX_PATH_BYTES) {
      throw settings.wrong(
          "unixsocket", "a path of at most " + MAX_PATH_BYTES + " bytes, counted from /");
    }
    GroupPrincipal group = groupOf(settings);
    String mode = group != null && digits.equals("0") ? GROUP_MODE : digits;
    return new UnixSocket(path, Integer.parseInt(mode, 8), group);
  }

  private static @Nullable GroupPrincipal groupOf(Settings settings) {
    String name = settings.text("unixsocketgroup");
    UserPrincipalLookupService groups = FileSystems.getDefault().getUserPrincipalLookupService();
    try {
      return name.isEmpty() ? null : groups.lookupPrincipalByGroupName(name);
    } catch (IOException unknown) {
      throw settings.wrong("unixsocketgroup", "the name or number of a group of this machine");
    }
  }

  /**
   * Removes the socket that a killed process has left. Binding would replace any file.
   *
   * @throws UserError if the path cannot be used
   */
  void prepare() {
    Path directory = path.resolveSibling(".");
    try {
      if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
        throw unusable("its directory is missing or not writable");
      } else if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
        return;
      } else if (!isSocket()) {
        throw unusable("it exists, and is no socket");
      } else if (isInUse()) {
        throw unusable("another process listens there");
      }
      Files.delete(path);
    } catch (IOException e) {
      throw unusable(String.valueOf(e.getMessage()));
    }
  }

  /** Listens on a socket at the given path. */
  @FunctionalInterface
  public interface Listener {
    void bind(Path staged) throws IOException;
  }

  /**
   * Binds the socket in a private directory, and moves it into place once it has its rights. A
   * socket listens as soon as it is bound, and a connection outlasts any later change of rights.
   */
  public void listen(Listener listener) throws IOException {
    Path directory = createPrivateDirectory();
    Path staged = directory.resolve("s");
    try {
      listener.bind(staged);
      setRights(staged);
      Files.move(staged, path, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(staged);
      Files.delete(directory);
    }
  }

  /** The name is short, because the staged socket's path has the same limit as any other. */
  private Path createPrivateDirectory() throws IOException {
    for (int attempt = 0; ; attempt++) {
      try {
        return Files.createDirectory(
            path.resolveSibling("." + Integer.toString(attempt, Character.MAX_RADIX)),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      } catch (FileAlreadyExistsException taken) {
        // Another node is starting in the same directory, or was killed while it did.
      }
    }
  }

  private void setRights(Path staged) throws IOException {
    if (group != null) {
      try {
        Files.setAttribute(staged, "posix:group", group);
      } catch (IOException e) {
        throw new IOException(
            "cannot give %s to the group %s; add the user %s to that group, or change cartwheel.unixsocketgroup"
                .formatted(path, group.getName(), System.getProperty("user.name")),
            e);
      }
    }
    if (mode != 0) {
      Files.setAttribute(staged, MODE_ATTRIBUTE, mode);
    }
  }

  private boolean isSocket() throws IOException {
    int bits = (Integer) Files.getAttribute(path, MODE_ATTRIBUTE, LinkOption.NOFOLLOW_LINKS);
    return (bits & FILE_TYPE_BITS) == SOCKET_TYPE;
  }

  private boolean isInUse() throws IOException {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      // A listener with a full backlog must not hold up the start.
      probe.configureBlocking(false);
      probe.connect(UnixDomainSocketAddress.of(path));
      return true;
    } catch (ConnectException refused) {
      return false;
    }
  }

  private UserError unusable(String reason) {
    return new UserError(
        UserError.OTHER,
        "cannot listen for clients on " + path + ": " + reason + "; see cartwheel.unixsocket");
  }
}
