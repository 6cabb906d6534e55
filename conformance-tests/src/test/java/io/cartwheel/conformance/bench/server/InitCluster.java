package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Members and gateways that run on the files of {@code cartwheel init}: transactional keys, TLS
 * between all nodes, and an event loop for each core. A node is known by its port in those files.
 *
 * <p>Three things differ from an installation. Members have a heap of 512 MB, because they share
 * one machine. They have a port without TLS, on which the benchmark watches them. And no node asks
 * for the password, which would cost each connection one command.
 */
@NullMarked
public final class InitCluster implements AutoCloseable {
  /** {@code init} refuses smaller clusters. */
  public static final int MIN_MEMBERS = 3;

  private static final int PLAIN_PORT_OFFSET = 3_000;
  private static final int HTTP_PORT_OFFSET = 2_000;
  private static final int LINK_PORT_OFFSET = 5_000;
  private static final int PEER_PORT_OFFSET = 10_000;
  private static final long INIT_MILLIS = TimeUnit.MINUTES.toMillis(2);

  private final Path command;
  private final Startup startup;
  private final Path directory;
  private final @Nullable SlowLinks links;
  private final List<Integer> gateways;
  private final List<Integer> members;
  private final Map<Integer, Process> running = new HashMap<>();
  private final List<Runnable> linkClosers = new ArrayList<>();
  private final List<String> memberOptions = new ArrayList<>();
  private final List<String> initOptions = new ArrayList<>();
  private final List<String> javaOptions = new ArrayList<>();

  /**
   * @param command {@code deploy/bin/cartwheel}
   * @param links through which the members are reached; null for direct connections
   */
  InitCluster(
      Path command, Startup startup, @Nullable SlowLinks links, int memberCount, int gatewayCount)
      throws IOException {
    this.command = command;
    this.startup = startup;
    this.directory = startup.sandbox().newDirectory();
    this.links = links;
    List<Integer> ports = FreePorts.row(gatewayCount + memberCount);
    this.gateways = ports.subList(0, gatewayCount);
    this.members = new ArrayList<>(ports.subList(gatewayCount, ports.size()));
  }

  /** Overrides a setting, as {@code name=value}, at the members that start from now on. */
  void override(String setting) {
    memberOptions.add("-D" + setting);
  }

  void addInitOption(String option) {
    initOptions.add(option);
  }

  /** For the members and gateways that start from now on. */
  void addJavaOption(String option) {
    javaOptions.add(option);
  }

  /** Returns once all members are in sync, and all gateways take writes. */
  void start() throws IOException {
    try {
      writeFiles();
      for (int member : members) {
        if (links != null) {
          linkClosers.add(links.open(member + LINK_PORT_OFFSET, member + PEER_PORT_OFFSET));
        }
        startMember(member);
      }
      for (int gateway : gateways) {
        startNode(gateway, node("gateway", gateway, "gateway.conf"));
      }
      for (int member : members) {
        await(member, () -> takesWrites(plainPort(member)) && isInSync(member));
      }
      for (int gateway : gateways) {
        await(gateway, () -> takesWrites(gateway));
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void writeFiles() throws IOException {
    List<String> init =
        List.of(
            command.toString(),
            "init",
            "--members=" + addresses(members, 0),
            "--gateways=" + addresses(gateways, 0),
            "--out=" + files());
    startup.sandbox().run(Stream.concat(init.stream(), initOptions.stream()).toList(), INIT_MILLIS);
  }

  /** Writes the files of a further member, which is neither started nor in the ring yet. */
  int addMember() throws IOException {
    int member = FreePorts.row(1).get(0);
    String added = "--members=" + addresses(List.of(member), 0);
    startup
        .sandbox()
        .run(List.of(command.toString(), "init", "--add", added, "--out=" + files()), INIT_MILLIS);
    members.add(member);
    return member;
  }

  void startMember(int member) throws IOException {
    ProcessBuilder builder = node("server", member, "cartwheel.conf");
    builder.command().addAll(memberOptions);
    builder.command().add("-Dresp.port=" + plainPort(member));
    builder.command().add("-Dhttp.port=" + (member + HTTP_PORT_OFFSET));
    builder.command().add("-Dpeer.port=" + (member + PEER_PORT_OFFSET));
    if (links != null) {
      builder.command().add("-Dpeer.announce=" + addresses(List.of(member), LINK_PORT_OFFSET));
    }
    passToJvm(builder, "-Xmx512m");
    startNode(member, builder);
  }

  /** The user's options come last, so that they win. */
  private static void passToJvm(ProcessBuilder builder, String option) {
    builder.environment().merge("CARTWHEEL_JAVA_OPTS", option, (user, ours) -> ours + " " + user);
  }

  private ProcessBuilder node(String role, int port, String fileName) {
    Path file = folder(port).resolve(fileName);
    ProcessBuilder builder =
        new ProcessBuilder(command.toString(), role, "--config", file.toString(), "-Drequirepass=");
    javaOptions.forEach(option -> passToJvm(builder, option));
    if (links != null) {
      // A gateway opens all its connections itself, so the members' links delay them too.
      builder.command().add("-Dcluster.seeds=" + addresses(members, LINK_PORT_OFFSET));
    }
    return builder;
  }

  private void startNode(int port, ProcessBuilder builder) throws IOException {
    running.put(port, startup.start(builder, printed(port)));
  }

  void kill(int port) {
    Process node = running.remove(port);
    node.destroyForcibly().onExit().join();
    startup.sandbox().end(node);
  }

  boolean areAllAlive() {
    return running.values().stream().allMatch(Process::isAlive);
  }

  List<Integer> members() {
    return List.copyOf(members);
  }

  List<Integer> gateways() {
    return gateways;
  }

  /** The command line of a tool that talks to the first member, with TLS. */
  List<String> tool(String... words) {
    List<String> all = new ArrayList<>(List.of(command.toString()));
    all.addAll(List.of(words));
    all.addAll(List.of("--host", "127.0.0.1", "--port", members.get(0).toString()));
    all.addAll(List.of("--cacert", files().resolve("ca.crt").toString()));
    return all;
  }

  void await(int port, Startup.Condition isReady) throws IOException {
    startup.await(running.get(port), printed(port), isReady);
  }

  /** All nodes, with their ports without TLS. The gateways come first. */
  public Servers servers() {
    return new Servers(
        Stream.concat(gateways.stream(), members.stream().map(InitCluster::plainPort)).toList(),
        Stream.concat(gateways.stream(), members.stream())
            .map(port -> running.get(port).toHandle())
            .toList(),
        directory,
        this::close);
  }

  private Path files() {
    return directory.resolve("init");
  }

  static String nodeName(int port) {
    return "127.0.0.1-" + port;
  }

  /** Has the node's settings, and a member's data. */
  Path folder(int port) {
    return files().resolve(nodeName(port));
  }

  private Path printed(int port) {
    return directory.resolve("printed-" + port);
  }

  static int plainPort(int member) {
    return member + PLAIN_PORT_OFFSET;
  }

  private static String addresses(List<Integer> ports, int offset) {
    return ports.stream()
        .map(port -> "127.0.0.1:" + (port + offset))
        .collect(Collectors.joining(","));
  }

  private static boolean takesWrites(int port) throws IOException {
    return Startup.isListening(port) && Console.ask(port, "SET ready yes").startsWith("+OK");
  }

  private static boolean isInSync(int member) throws IOException {
    return Console.info(plainPort(member), "ring", "ring_partitions_not_current") == 0;
  }

  @Override
  public void close() {
    running.values().forEach(node -> node.destroyForcibly().onExit().join());
    running.values().forEach(startup.sandbox()::end);
    linkClosers.forEach(Runnable::run);
    Sandbox.delete(directory.toFile());
  }
}
