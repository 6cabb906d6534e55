package io.cartwheel.server.trial;

import io.cartwheel.server.Main;
import io.cartwheel.server.cli.Cli;
import io.cartwheel.server.cli.Salvager;
import io.cartwheel.server.process.NameCache;
import io.cartwheel.server.support.NeutralLocale;
import io.cartwheel.storage.DurableFiles;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Lets a {@link TrialCluster} serve for a moment, in a directory of its own. The JVM that runs it
 * archives the classes that a node needs ({@code -XX:ArchiveClassesAtExit}), so that nodes start
 * faster, and answer their first commands sooner.
 */
final class TrialRun {
  private static final int TIMEOUT_MILLIS = 20_000;

  /** So many that each node coordinates some of them for the others. */
  private static final int KEYS = 16;

  private static final List<String> PREFIXES = List.of("", TrialCluster.EVENTUAL_PREFIX);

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
    } catch (SocketTimeoutException e) {
      // A busy machine starves this JVM. An archive of the classes so far is better than none.
      LoggerFactory.getLogger(TrialRun.class).warn("the trial ends early: {}", e.getMessage());
    } finally {
      Files.delete(directory);
    }
  }

  /** Leaves nothing in the directory. */
  static void serveIn(Path parent) throws IOException {
    Path directory = Files.createDirectory(parent.resolve("data"));
    try (TrialCluster cluster = new TrialCluster(directory)) {
      cluster.start();
      for (int port : cluster.clientPorts()) {
        awaitService(port, cluster.password());
      }
    } finally {
      DurableFiles.deleteTree(directory);
    }
  }

  /** A member refuses keys until it has a ring, and a gateway until it has a lease. */
  private static void awaitService(int port, String password) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    while (converse(port, password).lines().filter("value"::equals).count()
        < (long) KEYS * PREFIXES.size()) {
      if (System.nanoTime() - deadline > 0) {
        throw new SocketTimeoutException("the node does not serve");
      }
    }
  }

  /** What most clients begin with, and some reads and writes. */
  private static String converse(int port, String password) throws IOException {
    StringBuilder commands = new StringBuilder("AUTH " + password + "\r\n");
    commands.append("PING\r\nINFO\r\nCLUSTER SLOTS\r\n");
    for (int key = 0; key < KEYS; key++) {
      for (String prefix : PREFIXES) {
        commands.append(
            "INCR %1$s:number\r\nSET %1$s value EX 100\r\nGET %1$s\r\nDEL %1$s\r\n"
                .formatted(prefix + key));
      }
    }
    commands.append("QUIT\r\n");
    try (Socket socket = new Socket(Inet4Address.ofLiteral(TrialCluster.HOST), port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(commands.toString().getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }
}
