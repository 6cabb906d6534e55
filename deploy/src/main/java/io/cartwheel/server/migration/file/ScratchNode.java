package io.cartwheel.server.migration.file;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.storage.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** A private Cartwheel node on loopback, with its data in a temporary directory. */
public final class ScratchNode implements Closeable {
  /** Starts a node in this process. */
  @FunctionalInterface
  public interface Starter {
    /**
     * @param settings all that differ from the defaults; the environment must not count, or the
     *     node might join a real cluster
     * @return stops the node
     */
    Runnable start(Map<String, String> settings);
  }

  private static final String LOOPBACK = "127.0.0.1";

  private final Path directory;
  private final ServerUrl url;
  private Runnable stop = () -> {};

  private ScratchNode(Path directory, ServerUrl url) {
    this.directory = directory;
    this.url = url;
  }

  static ScratchNode start(Starter starter, Path parent, TargetLimits limits) throws IOException {
    int port;
    int peerPort;
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    try (ServerSocket one = new ServerSocket(0, 1, loopback);
        ServerSocket other = new ServerSocket(0, 1, loopback)) {
      port = one.getLocalPort();
      peerPort = other.getLocalPort();
    }
    String password = UUID.randomUUID().toString();
    ScratchNode node =
        new ScratchNode(
            Files.createTempDirectory(parent, "cartwheel-import-"),
            new ServerUrl(LOOPBACK, port, password));
    Map<String, String> settings = new TreeMap<>();
    settings.put("node.data-dir", node.directory.toString());
    settings.put("resp.port", Integer.toString(port));
    settings.put("resp.cluster-port", "0");
    settings.put("http.port", "0");
    settings.put("peer.port", Integer.toString(peerPort));
    settings.put("requirepass", password);
    settings.put("cluster.secret", password);
    settings.put("max-value-size", Integer.toString(limits.maxValueBytes()));
    settings.put("databases", Integer.toString(limits.databases()));
    // A replayed command that times out cannot be repeated, and no client is waiting.
    settings.put("replica-timeout", "20s");
    settings.put("attempt-timeout", "22s");
    settings.put("request-timeout", "50s");
    settings.put("reap.floor", "10m");
    try {
      node.stop = starter.start(settings);
      node.awaitServing();
      return node;
    } catch (IOException | RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /** While its ring forms, a node can refuse even the login. */
  private void awaitServing() throws IOException {
    Retries retries = new Retries();
    while (true) {
      try (RedisConnection connection = RedisConnection.open(url)) {
        connection.call("DEL", "ready");
        return;
      } catch (ErrorReplyException e) {
        if (!e.isTransient()) {
          throw e;
        }
        retries.awaitRetry(e);
      }
    }
  }

  ServerUrl url() {
    return url;
  }

  @Override
  public void close() throws IOException {
    stop.run();
    DurableFiles.deleteTree(directory);
  }
}
