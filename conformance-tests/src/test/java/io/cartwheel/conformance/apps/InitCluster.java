package io.cartwheel.conformance.apps;

import static java.util.stream.Collectors.joining;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.StuckConnections;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.packaging.Job;
import io.cartwheel.conformance.packaging.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Three members and two gateways that run on the files of {@code cartwheel init}. */
@NullMarked
final class InitCluster implements AutoCloseable {
  private static final String LAUNCHER =
      LocalCluster.CHECKOUT.resolve("deploy/bin/cartwheel").toString();
  private static final String LOOPBACK = "127.0.0.1";
  private static final long WAIT_MILLIS = 240_000;

  /**
   * @param network null for that of the test
   */
  record Node(String host, int port, @Nullable Network network) {
    String address() {
      return host + ":" + port;
    }

    List<String> enter(List<String> command) {
      return network == null ? command : network.enter(command);
    }
  }

  final List<Node> members = new ArrayList<>();
  final List<Node> gateways = new ArrayList<>();

  private final Map<Node, Job> running = new LinkedHashMap<>();
  private final Path out;
  private final List<String> overrides;

  /**
   * @param hub the network of the gateways, to which each member's own is attached; null puts all
   *     nodes on loopback
   * @param overrides options for every node
   */
  InitCluster(Path out, @Nullable Network hub, String... overrides) throws Exception {
    this.out = out;
    this.overrides = List.of(overrides);
    List<Integer> ports = TestCluster.freePorts(5);
    for (int port : ports.subList(0, 3)) {
      Network own = hub == null ? null : hub.addHost();
      members.add(new Node(own == null ? LOOPBACK : own.address(), port, own));
    }
    ports.subList(3, 5).forEach(port -> gateways.add(new Node(LOOPBACK, port, hub)));
  }

  void start() throws Exception {
    Job.run(
        LAUNCHER,
        "init",
        "--members=" + members.stream().map(Node::address).collect(joining(",")),
        "--gateways=" + gateways.stream().map(Node::address).collect(joining(",")),
        "--cache=cache:=64mb",
        "--out=" + out);
    // Otherwise a node would make the archive during the test.
    Job.run(LAUNCHER, "class-archive");
    for (Node member : members) {
      startMember(member);
    }
    for (Node gateway : gateways) {
      launch(gateway, LAUNCHER, "gateway", "--config", folder(gateway) + "/gateway.conf");
    }
    awaitWhole();
  }

  void startMember(Node member) throws IOException {
    launch(
        member,
        "env",
        "CARTWHEEL_JAVA_OPTS=-Xmx512m -XX:TieredStopAtLevel=1",
        "CARTWHEEL_NODE_DATA_DIR=" + folder(member) + "/data",
        LAUNCHER,
        "server",
        "--config",
        folder(member) + "/cartwheel.conf");
  }

  private void launch(Node node, String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of(words));
    command.addAll(overrides);
    running.put(node, new Job(node.enter(command)));
  }

  private Path folder(Node node) {
    return out.resolve(node.host.equals(LOOPBACK) ? LOOPBACK + "-" + node.port : node.host);
  }

  long pid(Node node) {
    return running.get(node).pid();
  }

  void signal(Node node, String signal) throws Exception {
    Job.run("kill", "-" + signal, Long.toString(pid(node)));
  }

  /** Sends a signal that ends the node, waits for that, and keeps the node's log. */
  void end(Node node, String signal) throws Exception {
    signal(node, signal);
    running.get(node).exitCode();
    discard(node);
  }

  private void discard(Node node) throws IOException {
    try (Job job = running.remove(node)) {
      Path logs = Files.createDirectories(Path.of("target", "recommended-setup"));
      Files.writeString(logs.resolve(node.port + "-" + job.pid() + ".log"), job.output());
      StuckConnections.assertNoneIn(job.output());
    }
  }

  /** Waits until the cluster could lose any member, and each gateway reaches all of them. */
  void awaitWhole() {
    for (Node member : members) {
      awaitReply(member, "OK", "RING", "OKTOSTOP");
    }
    for (Node gateway : gateways) {
      awaitReply(gateway, "(?s).*members_reachable:3.*\nstate:ok.*", "INFO", "ring");
    }
  }

  void awaitReply(Node node, String regex, String... words) {
    Await.quietly(
        node.address() + " answers " + regex,
        WAIT_MILLIS,
        () -> {
          // Each try starts a process, which would starve the nodes that it waits for.
          Thread.sleep(300);
          String reply = ask(node, words);
          if (!reply.matches(regex)) {
            throw new IOException(reply);
          }
          return true;
        });
  }

  String ask(Node node, String... words) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("redis-cli", "--no-auth-warning", "-u", url(node)));
    if (members.contains(node)) {
      command.addAll(List.of("--tls", "--cacert", out + "/ca.crt"));
    }
    command.addAll(List.of(words));
    try (Job cli = new Job(node.enter(command))) {
      cli.exitCode();
      return cli.output();
    }
  }

  String url(Node node) throws IOException {
    String password =
        Files.readString(out.resolve("admin.env")).replaceFirst("(?s).*REDISCLI_AUTH=", "").strip();
    return "redis://default:" + password + "@" + node.address();
  }

  @Override
  public void close() throws IOException {
    for (Node node : List.copyOf(running.keySet())) {
      discard(node);
    }
    for (Node member : members) {
      if (member.network != null) {
        member.network.close();
      }
    }
  }
}
