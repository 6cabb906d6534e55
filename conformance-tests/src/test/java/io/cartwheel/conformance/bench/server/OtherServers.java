package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Starts the servers that Cartwheel is compared with. */
record OtherServers(Sandbox sandbox, Startup startup) {
  /** The programs, if {@code deploy/bin/bench} has found them. */
  static final String KVROCKS = System.getProperty("cartwheel-kvrocks", "");

  static final String ETCD = System.getProperty("cartwheel-etcd", "");

  private static final String INFINISPAN_READY = "All nodes own all keys.";
  private static final int PEER_PORT_OFFSET = 10_000;

  /**
   * One for each client of a load. A worker of Kvrocks blocks while its write is synced, so only as
   * many writes as there are workers can share a sync.
   */
  private static final int SYNCING_WORKERS = 50;

  Servers start(Deployment deployment) throws IOException {
    if (deployment.equals(Deployment.INFINISPAN)) {
      return infinispan(deployment.nodes());
    }
    return deployment.equals(Deployment.ETCD)
        ? etcd(deployment.nodes())
        : masterAndReplicas(deployment);
  }

  private Servers masterAndReplicas(Deployment deployment) throws IOException {
    List<Integer> ports = FreePorts.row(deployment.copies());
    int master = ports.get(0);
    Path directory = sandbox.newDirectory();
    List<Process> nodes = new ArrayList<>();
    Runnable end = () -> nodes.forEach(node -> startup.end(node, directory));
    try {
      for (int port : ports) {
        Path data = Files.createDirectory(directory.resolve("data-" + port));
        List<String> words =
            new ArrayList<>(
                deployment.isKvrocks() ? kvrocks(deployment.fsync()) : redis(deployment.fsync()));
        words.addAll(
            List.of(
                "--port", Integer.toString(port), "--bind", "127.0.0.1", "--dir", data.toString()));
        Path printed = data.resolve("printed");
        Process node = startup.start(new ProcessBuilder(words), printed);
        nodes.add(node);
        startup.await(node, printed, () -> Startup.isListening(port));
        if (port != master) {
          Console.expectOk(port, "SLAVEOF 127.0.0.1 " + master);
          startup.await(
              node,
              printed,
              () -> Console.ask(port, "INFO replication").contains("master_link_status:up"));
        }
      }
    } catch (IOException e) {
      end.run();
      throw e;
    }
    return new Servers(
        List.of(master), ports.subList(1, ports.size()), handles(nodes), directory, end);
  }

  private static List<String> redis(String fsync) {
    List<String> words =
        new ArrayList<>(List.of("redis-server", "--save", "", "--repl-diskless-sync-delay", "0"));
    if (!fsync.equals(Deployment.NO_LOG)) {
      words.addAll(List.of("--appendonly", "yes", "--appendfsync", fsync));
    }
    return words;
  }

  private static List<String> kvrocks(String fsync) {
    boolean syncs = fsync.equals(Deployment.KVROCKS_SYNCED.fsync());
    int workers = syncs ? SYNCING_WORKERS : Runtime.getRuntime().availableProcessors();
    List<String> words =
        new ArrayList<>(
            List.of(KVROCKS, "--workers", Integer.toString(workers), "--log-dir", "stdout"));
    if (syncs) {
      // With group sync, a replica syncs once before each acknowledgement, and not for each write.
      words.addAll(
          List.of("--rocksdb.write_options.sync", "yes", "--replication-group-sync", "yes"));
    }
    return words;
  }

  /** Clients get the leader's port, which saves etcd a hop. */
  private Servers etcd(int count) throws IOException {
    List<Integer> ports = FreePorts.row(count);
    String all =
        ports.stream()
            .map(port -> port + "=" + url(port + PEER_PORT_OFFSET))
            .collect(Collectors.joining(","));
    Path directory = sandbox.newDirectory();
    List<Process> nodes = new ArrayList<>();
    Runnable end = () -> nodes.forEach(node -> startup.end(node, directory));
    try {
      for (int port : ports) {
        ProcessBuilder builder =
            new ProcessBuilder(
                ETCD,
                "--name=" + port,
                "--data-dir=" + directory.resolve("data-" + port),
                "--listen-client-urls=" + url(port),
                "--advertise-client-urls=" + url(port),
                "--listen-peer-urls=" + url(port + PEER_PORT_OFFSET),
                "--initial-advertise-peer-urls=" + url(port + PEER_PORT_OFFSET),
                "--initial-cluster=" + all);
        nodes.add(startup.start(builder, directory.resolve("printed-" + port)));
      }
      for (int i = 0; i < count; i++) {
        Path printed = directory.resolve("printed-" + ports.get(i));
        startup.await(
            nodes.get(i),
            printed,
            () -> Files.readString(printed).contains("ready to serve client requests"));
      }
      return new Servers(List.of(etcdLeader(ports)), handles(nodes), directory, end);
    } catch (IOException e) {
      end.run();
      throw e;
    }
  }

  private static int etcdLeader(List<Integer> ports) throws IOException {
    for (int port : ports) {
      try (InputStream metrics = URI.create(url(port) + "/metrics").toURL().openStream()) {
        if (new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
            .contains("\netcd_server_is_leader 1")) {
          return port;
        }
      }
    }
    throw new IOException("etcd has no leader");
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  /** With the heap and the collector of the nodes of {@code cartwheel local}. */
  private Servers infinispan(int count) throws IOException {
    List<Integer> ports = FreePorts.row(count);
    String all =
        ports.stream()
            .map(port -> "127.0.0.1[" + (port + PEER_PORT_OFFSET) + "]")
            .collect(Collectors.joining(","));
    Path directory = sandbox.newDirectory();
    List<Process> nodes = new ArrayList<>();
    Runnable end = () -> nodes.forEach(node -> startup.end(node, directory));
    try {
      for (int port : ports) {
        ProcessBuilder builder =
            new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "-Djava.net.preferIPv4Stack=true",
                "-cp",
                System.getProperty("cartwheel-peers-class-path", ""),
                "InfinispanNode",
                Integer.toString(port),
                Integer.toString(port + PEER_PORT_OFFSET),
                all);
        Path printed = directory.resolve("printed-" + port);
        Process node = startup.start(builder, printed);
        nodes.add(node);
        // One after the other: nodes that start together may each found a cluster.
        startup.await(node, printed, () -> Startup.isListening(port));
      }
      for (int i = 0; i < count; i++) {
        Path printed = directory.resolve("printed-" + ports.get(i));
        startup.await(
            nodes.get(i), printed, () -> Files.readString(printed).contains(INFINISPAN_READY));
      }
    } catch (IOException e) {
      end.run();
      throw e;
    }
    return new Servers(ports, handles(nodes), directory, end);
  }

  private static List<ProcessHandle> handles(List<Process> nodes) {
    return nodes.stream().map(Process::toHandle).toList();
  }
}
