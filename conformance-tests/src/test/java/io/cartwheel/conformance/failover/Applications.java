package io.cartwheel.conformance.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.failover.Client.Role;
import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The processes of a trial's clients, and their HAProxy.
 *
 * <p>A process gets one argument for each client: {@code PREFIX LIBRARY MODE TUNED PORT,...}, where
 * the prefix begins the client's keys. Its subscribers listen to the variable {@code CHANNEL}. It
 * uses TLS if the variable {@code CA_FILE} is set. For each step it prints {@code PREFIX ROLE START
 * END NUMBER [ERROR]}, with times in milliseconds since 1970. Its writers stop when its input ends.
 */
final class Applications implements AutoCloseable {
  private static final Path PYTHON = Path.of("../.cartwheel/redis-py-7.4.0/bin/python");
  private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
  private static final Path PAGE = Path.of("../docs/reference/without-a-gateway.md");
  private static final Pattern LINE = Pattern.compile("(\\S+ [A-Z]+) (\\d+) (\\d+) (\\d+) ?(.*)");

  /** A write, job or message; the error is empty for a success. */
  record Step(long startMillis, long endMillis, int number, String error) {
    boolean isSuccess() {
      return error.isEmpty();
    }
  }

  private final Rig rig;
  private final String keyPrefix;
  private final List<Process> processes = new ArrayList<>();
  private final Map<String, List<Step>> steps = new ConcurrentHashMap<>();

  Applications(Rig rig, String keyPrefix) {
    this.rig = rig;
    this.keyPrefix = keyPrefix;
  }

  static void assumeInstalled() {
    assumeTrue(
        Files.exists(PYTHON) && Files.exists(HAPROXY),
        "deploy/bin/test installs redis-py 7 and HAProxy");
  }

  /** All clients begin at the first node. */
  void start(List<Client> clients, List<TestNode> nodes) throws IOException {
    if (clients.stream().anyMatch(client -> client.way() == Client.Way.HAPROXY)) {
      startBalancer(nodes);
    }
    Map<List<String>, List<String>> commands = new LinkedHashMap<>();
    // The JVM starts first, because it is slow to connect while the others take the processors.
    List<Client> jvmFirst =
        clients.stream()
            .sorted(Comparator.comparingInt(client -> -Client.LIBRARIES.indexOf(client.library())))
            .toList();
    for (Client client : jvmFirst) {
      String ports =
          rig.portsFor(client.way(), nodes).stream()
              .map(String::valueOf)
              .collect(Collectors.joining(","));
      commands
          .computeIfAbsent(programOf(client), program -> new ArrayList<>(program))
          .add(
              "%s %s %s %s %s"
                  .formatted(
                      prefixOf(client),
                      client.library(),
                      client.way().mode,
                      client.isTuned(),
                      ports));
    }
    for (List<String> command : commands.values()) {
      launch(command);
      Await.quietly("a first step", 180_000, () -> !steps.isEmpty());
    }
  }

  private static List<String> programOf(Client client) {
    return switch (client.library()) {
      case "ioredis", "node-redis" -> List.of("node", "src/test/node/failover.js");
      case "redis-py" -> List.of(PYTHON.toString(), "src/test/python/redis_py_failover.py");
      default ->
          List.of(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-Xmx256m",
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              "-cp",
              System.getProperty("java.class.path"),
              JavaApplication.class.getName());
    };
  }

  /** With the manual's configuration, but for the addresses and the choice among healthy nodes. */
  void startBalancer(List<TestNode> nodes) throws IOException {
    Matcher block =
        Pattern.compile("(?s)```text\n(global\n.*?)  server ").matcher(Files.readString(PAGE));
    assertTrue(block.find(), PAGE + " has no configuration for HAProxy");
    StringBuilder config =
        new StringBuilder(
            block.group(1).replace(":6379", ":" + rig.balancerPort).replace("leastconn", "first"));
    for (TestNode node : nodes) {
      // A node's first probe is slow, and HAProxy would lead the clients past it.
      URI.create("http://" + node.httpAddress() + "/health/live").toURL().openStream().close();
      config.append(
          "  server n%d 127.0.0.1:%d check port %d\n"
              .formatted(node.port(), rig.dataPort(node), Rig.httpPort(node)));
    }
    Path file = Files.writeString(rig.directory().resolve("haproxy.cfg"), config);
    launch(List.of(HAPROXY.toString(), "-db", "-f", file.toString()));
  }

  private void launch(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("CHANNEL", channel());
    builder.environment().put("PACE_MILLIS", String.valueOf(rig.paceMillis));
    if (rig.authority != null) {
      builder.environment().put("CA_FILE", rig.authority.authority().toString());
    }
    Process process = builder.start();
    processes.add(process);
    LinkProxy.start(command.get(0), () -> process.inputReader(UTF_8).lines().forEach(this::onLine));
  }

  private void onLine(String text) {
    Matcher line = LINE.matcher(text);
    if (line.matches()) {
      steps
          .computeIfAbsent(line.group(1), name -> new CopyOnWriteArrayList<>())
          .add(
              new Step(
                  Long.parseLong(line.group(2)),
                  Long.parseLong(line.group(3)),
                  Integer.parseInt(line.group(4)),
                  line.group(5)));
    } else {
      System.out.println(text);
    }
  }

  String channel() {
    return keyPrefix + "news";
  }

  String prefixOf(Client client) {
    return keyPrefix + client;
  }

  List<Step> stepsOf(Client client, Role role) {
    return List.copyOf(steps.getOrDefault(prefixOf(client) + " " + role, List.of()));
  }

  /** Their connections stay open. */
  void stopWriters() throws IOException {
    for (Process process : processes) {
      assertTrue(process.isAlive(), "an application or HAProxy has exited");
      process.getOutputStream().close();
    }
  }

  @Override
  public void close() {
    // Through the handles, which leave the output open for its readers.
    processes.forEach(process -> process.toHandle().destroyForcibly());
    processes.forEach(process -> process.onExit().join());
  }
}
