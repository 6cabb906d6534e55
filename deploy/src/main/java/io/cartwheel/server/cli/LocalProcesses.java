package io.cartwheel.server.cli;

import io.cartwheel.server.support.Shell;
import io.cartwheel.server.support.UserError;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The running nodes of a cluster on this machine, and what the user is told of them. */
@NullMarked
final class LocalProcesses {
  private final Class<?> main;

  /** Changed under this object's monitor, and not once it is stopping. */
  private final List<LocalNode> started = new ArrayList<>();

  private volatile boolean stopping;

  /**
   * @param main the class that runs a node when it is told {@code server}
   */
  LocalProcesses(Class<?> main) {
    this.main = main;
  }

  /** Refuses after Ctrl-C, because nothing would stop that node. */
  synchronized boolean tryStart(LocalNode node) {
    if (!stopping) {
      node.start(main);
      started.add(node);
    }
    return !stopping;
  }

  synchronized void stop() {
    stopping = true;
    started.forEach(LocalNode::beginStop);
    started.forEach(LocalNode::awaitEnd);
  }

  /** Prints the nodes, and how to connect. */
  void report(LocalPorts ports, List<String> cliOptions, String console) {
    for (LocalNode node : started) {
      System.out.println();
      System.out.println(node.title() + ": port " + node.port() + ", pid " + node.process().pid());
      System.out.println("  log    " + node.log());
      System.out.println("  again  " + node.commandLine());
    }
    System.out.println();
    String cli =
        "redis-cli"
            + cliOptions.stream()
                .map(option -> " " + Shell.quote(option))
                .collect(Collectors.joining());
    int port = ports.first();
    System.out.println("connect to any node:  " + cli + " -p " + port);
    System.out.println(
        "as a Redis Cluster:   %s --cluster info 127.0.0.1:%d"
            .formatted(cli, port + LocalPorts.CLUSTER_OFFSET));
    if (ports.gateway() != 0) {
      System.out.println("through the gateway:  " + cli + " -p " + ports.gateway());
    }
    if (ports.hasSentinel()) {
      System.out.println(
          "through Sentinel:     %s -p %d SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"
              .formatted(cli, port + LocalPorts.SENTINEL_OFFSET));
    }
    for (int site = 1; site < ports.sites(); site++) {
      System.out.println(
          "at %s:            %s -p %d"
              .formatted(LocalSites.name(site), cli, port + site * LocalSites.STRIDE));
    }
    System.out.println("web console:          " + console);
    if (!isOnPath("redis-cli")) {
      System.out.println(
          "redis-cli is not installed; get it with: sudo apt-get install -y redis-tools");
    }
    System.out.println("Ctrl-C stops all nodes.");
    System.out.flush();
  }

  private static boolean isOnPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(part -> !part.isEmpty() && Files.isExecutable(Path.of(part, program)));
  }

  /**
   * Returns once all nodes have been stopped.
   *
   * @throws UserError if they have all ended by themselves
   */
  void awaitEnd(Path directory) {
    started.stream()
        .map(node -> node.process().onExit().thenAccept(process -> sayDied(node, process)))
        .toList()
        .forEach(CompletableFuture::join);
    if (!stopping) {
      throw new UserError(
          UserError.OTHER,
          "all nodes have ended, so this does, too; their logs say why: "
              + directory.resolve("node-*").resolve(started.getFirst().log().getFileName()));
    }
  }

  private void sayDied(LocalNode node, Process process) {
    if (!stopping) {
      System.out.println(
          "%s (port %d, pid %d) has ended with code %d; start it again: %s"
              .formatted(
                  node.title(),
                  node.port(),
                  process.pid(),
                  process.exitValue(),
                  node.commandLine()));
      System.out.flush();
    }
  }
}
