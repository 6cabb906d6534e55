package io.cartwheel.server;

import static java.util.stream.Collectors.joining;

import io.cartwheel.server.cli.Cli;
import io.cartwheel.server.cli.Salvager;
import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.NeutralLocale;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Two nodes that serve together for a moment, in a directory of their own. The JVM that runs them
 * archives the classes that a node needs ({@code -XX:ArchiveClassesAtExit}), so that nodes start
 * faster.
 */
final class TrialRun {
  private static final int NODES = 2;
  private static final int TIMEOUT_MILLIS = 20_000;

  /** So many that each node coordinates some of them for the other. */
  private static final int KEYS = 32;

  private TrialRun() {}

  public static void main(String[] args) throws Exception {
    NeutralLocale.install();
    NameCache.keepShort();
    // A node's start begins with its command line.
    new Cli(
            Main.class,
            new Cli.NodeActions(
                (file, overrides) -> {},
                (file, overrides, isStopped) -> List.of(),
                (file, overrides, mode, isDryRun) -> Salvager.Result.NOTHING),
            settings -> () -> {},
            Set::of)
        .run("server", "--config", "file", "-Da=b");
    Path directory = Files.createTempDirectory("cartwheel-trial");
    try {
      serveIn(directory);
    } finally {
      Files.delete(directory);
    }
  }

  /** Leaves nothing in the directory. */
  static void serveIn(Path parent) throws IOException {
    Path directory = Files.createDirectory(parent.resolve("data"));
    List<Integer> ports = new ArrayList<>();
    List<Integer> peerPorts = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      ports.add(freePort());
      peerPorts.add(freePort());
    }

    List<Server> servers = new ArrayList<>();
    try {
      for (int i = 0; i < NODES; i++) {
        Path file = directory.resolve("node-" + i + ".conf");
        Files.writeString(
            file,
            "cartwheel {\n  cluster.seeds = ["
                + peerPorts.stream()
                    .map(port -> "\"127.0.0.1:" + port + "\"")
                    .collect(joining(", "))
                + "]\n  node.data-dir = \""
                + directory.resolve("node-" + i)
                + "\"\n  resp { port = "
                + ports.get(i)
                + ", cluster-port = 0 }\n  peer.port = "
                + peerPorts.get(i)
                + "\n}\n");
        SettingSources sources = new SettingSources();
        sources.addFile(file);
        sources.addEnvironment(Map.of());
        servers.add(Server.start(new Settings(sources.texts()), file.toString()));
      }
      for (int port : ports) {
        awaitService(port);
      }
    } finally {
      servers.forEach(Server::close);
      delete(directory);
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /** A node refuses keys until it has a ring. */
  private static void awaitService(int port) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    while (!converse(port).contains("+OK\r\n$5\r\nvalue\r\n")) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the node does not serve");
      }
    }
  }

  /** What most clients begin with, and some reads and writes. */
  private static String converse(int port) throws IOException {
    StringBuilder commands = new StringBuilder("PING\r\nINFO\r\nCLUSTER SLOTS\r\n");
    for (int key = 0; key < KEYS; key++) {
      commands.append("INCR number:" + key + "\r\nSET key:" + key + " value EX 100\r\n");
      commands.append("GET key:" + key + "\r\n");
    }
    commands.append("DEL key:0\r\nQUIT\r\n");
    // Where nodes listen unless they are told otherwise; the loopback address may be that of IPv6.
    InetAddress node = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    try (Socket socket = new Socket(node, port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(commands.toString().getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      files
          .sorted(Comparator.reverseOrder())
          .forEach(file -> {
            try {
              Files.delete(file);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }
}
