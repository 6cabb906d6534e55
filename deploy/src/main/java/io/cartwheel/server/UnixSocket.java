package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.server.RespServer;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The Unix socket for Redis clients.
 *
 * @param mode its permission bits; 0 to leave them to the umask
 */
record UnixSocket(Path path, int mode) {
  /** The limit of macOS; Linux allows four bytes more. Netty would cut a longer path short. */
  private static final int MAX_PATH_BYTES = 103;

  private static final String MODE_ATTRIBUTE = "unix:mode";
  private static final int FILE_TYPE_BITS = 0xf000;
  private static final int SOCKET_TYPE = 0xc000;

  /**
   * Null if there is to be none.
   *
   * @throws UserError if a setting is wrong
   */
  static @Nullable UnixSocket of(Settings settings) {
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
    return new UnixSocket(path, Integer.parseInt(digits, 8));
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

  void listen(RespServer resp) throws IOException {
    resp.listenOnUnixSocket(path);
    if (mode != 0) {
      Files.setAttribute(path, MODE_ATTRIBUTE, mode);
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
