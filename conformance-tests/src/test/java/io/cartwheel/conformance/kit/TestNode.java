package io.cartwheel.conformance.kit;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.server.tls.LocalAuthority;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;

/** One node: a process that can be killed, stopped, paused and started again over the same data. */
public final class TestNode {
  /** From the port for all clients to that for clients of Redis Cluster. */
  public static final int CLUSTER_PORT_OFFSET = 1_000;

  public static final int TLS_PORT_OFFSET = 4_000;

  /** Nodes inherit this from the tests, which {@code deploy/bin/test} starts with it if it can. */
  private static final String LARGE_PAGES = "-XX:+UseTransparentHugePages";

  private static final Path LIB = Path.of("..", "deploy", "target", "lib");

  private final int port;
  private final Path dataDirectory;
  private final Path log;
  private final List<String> settings;
  private final List<String> jvmOptions = new ArrayList<>();
  private final Map<String, String> variables = new TreeMap<>();
  private SocketFactory sockets = SocketFactory.getDefault();
  private int clientPort;
  private String loginPassword = "";
  private Process process;
  private List<String> wrapper = List.of();
  private boolean endWasSeen;
  private String classPath = LIB + "/*";
  private List<String> config = List.of();

  public TestNode(int port, Path dataDirectory, List<String> settings) {
    this.port = port;
    this.clientPort = port;
    this.dataDirectory = dataDirectory;
    this.log = Path.of(dataDirectory + ".log");
    this.settings = new ArrayList<>(settings);
  }

  /** Further settings from the next start on; the later of two wins. */
  public TestNode with(String... more) {
    settings.addAll(List.of(more));
    return this;
  }

  /** Drops the settings with this prefix from the next start on. */
  public TestNode without(String prefix) {
    settings.removeIf(setting -> setting.startsWith(prefix));
    return this;
  }

  /** A further option of the JVM from the next start on. */
  public TestNode withJvmOption(String option) {
    jvmOptions.add(option);
    return this;
  }

  /** From the next start on. It pays only where a node works hard for a minute or more. */
  public TestNode withOptimizingCompiler() {
    jvmOptions.addAll(List.of("-XX:TieredStopAtLevel=4", "-XX:FreqInlineSize=70"));
    return this;
  }

  /** Classes that replace others from the next start on. */
  public TestNode withClasses(Path directory) {
    classPath = directory + File.pathSeparator + LIB + "/*";
    return this;
  }

  /** The jars of another build from the next start on. */
  public TestNode withJars(Path directory) {
    classPath = directory + "/*";
    return this;
  }

  /** Undoes {@link #withClasses} and {@link #withJars}. */
  public TestNode withOwnClasses() {
    classPath = LIB + "/*";
    return this;
  }

  /** A command that runs the JVM from the next start on, and then is the {@link #process}. */
  public TestNode withWrapper(List<String> command) {
    wrapper = command;
    return this;
  }

  /** A settings file from the next start on. */
  public TestNode withConfig(Path file) {
    config = List.of("--config", file.toString());
    return this;
  }

  /** A variable of the process's environment from the next start on. */
  public TestNode withVariable(String name, String value) {
    variables.put(name, value);
    return this;
  }

  /** TLS between nodes, and for {@link #connect}, from the next start on. */
  public TestNode withTls(LocalAuthority authority) throws IOException {
    sockets = authority.client();
    clientPort = port + TLS_PORT_OFFSET;
    return with(
        "tls-port=" + clientPort,
        "tls-cluster=yes",
        "tls-cert-file=" + authority.nodeCertificate(),
        "tls-key-file=" + authority.nodeKey(),
        "tls-ca-cert-file=" + authority.authority());
  }

  /** For a node whose settings file asks for a password, and perhaps for TLS at its only port. */
  public TestNode withLogin(SocketFactory factory, String password) {
    sockets = factory;
    loginPassword = password;
    return this;
  }

  /** Connects as an application would: with TLS if the node has it. */
  public RawClient connect(int timeoutMillis) throws IOException {
    RawClient client = new RawClient(sockets.createSocket(), clientPort, timeoutMillis);
    if (!loginPassword.isEmpty()) {
      client.call("AUTH", "default", loginPassword);
    }
    return client;
  }

  /** Connects to {@link #port}, which has no TLS unless {@link #withLogin} says so. */
  public RawClient connectToPort(int timeoutMillis) throws IOException {
    return clientPort == port ? connect(timeoutMillis) : new RawClient(port, timeoutMillis);
  }

  public int port() {
    return port;
  }

  /** For clients of Redis Cluster. */
  public int clusterPort() {
    return port + CLUSTER_PORT_OFFSET;
  }

  /** Open only in a cluster of {@link TestCluster#startWithSentinels}. */
  public int sentinelPort() {
    return port + 3_000;
  }

  /** The console, {@code /metrics} and {@code /health/*} are below this. */
  public String httpAddress() {
    return "127.0.0.1:" + (port + 2_000);
  }

  public Path dataDirectory() {
    return dataDirectory;
  }

  public Process process() {
    return process;
  }

  /** Starts the process; does not wait until it serves. */
  public TestNode start() {
    endWasSeen = false;
    List<String> command = new ArrayList<>(wrapper);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx384m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+ExitOnOutOfMemoryError",
            // The JVM reports as an error that its base archive was made without the next option.
            "-Xlog:cds=off",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dio.netty.noUnsafe=false"));
    if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains(LARGE_PAGES)) {
      command.add(LARGE_PAGES);
    }
    command.add(ClassArchive.option());
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", classPath, "io.cartwheel.server.Main", "server"));
    command.addAll(config);
    settings.forEach(setting -> command.add("-D" + setting));
    try {
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      builder.environment().putAll(variables);
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return this;
  }

  /** Returns once the node answers and its ring is there, whether or not it has a quorum. */
  public TestNode awaitServing() {
    Await.until(
        "node " + port + " serves",
        180_000,
        () -> {
          if (!process.isAlive()) {
            fail("node " + port + " ended with " + process.exitValue() + "\n" + log());
          }
          try (RawClient client = connectToPort(RawClient.TIMEOUT_MILLIS)) {
            String password = setting("cartwheel.requirepass=");
            if (!password.isEmpty()) {
              client.call("AUTH", password);
            }
            // A node in standalone mode refuses CLUSTER.
            String cluster = client.call("CLUSTER", "INFO");
            String ring = client.call("INFO", "ring");
            return !ring.contains("reason_founding")
                && (cluster.contains("cluster support disabled")
                    ? ring.matches("(?s).*\npartitions:[1-9].*")
                    : cluster.contains("cluster_slots_assigned:16384"));
          } catch (IOException e) {
            return false;
          }
        });
    return this;
  }

  /** Starts the process as a gateway, and returns once it has a lease from every member. */
  public TestNode startAsGateway() {
    with("node.role=gateway").start().awaitServing();
    Await.until(
        "gateway " + port + " has its leases",
        60_000,
        () ->
            !ask("RING", "NODES").contains("reachable=no") && ask("EXISTS", "any").startsWith(":"));
    return this;
  }

  /** Returns once {@code RING OKTOSTOP} says that the cluster can do without this node. */
  public void awaitSafeToStop() {
    Await.quietly(
        "node " + port + " may stop",
        300_000,
        () -> {
          String reply = ask("RING", "OKTOSTOP");
          if (!reply.equals("+OK")) {
            // The last of these is the cause of the failure.
            throw new IllegalStateException(reply);
          }
          return true;
        });
  }

  /** Sends one command on a connection of its own; the reply is as of {@link RawClient#ask}. */
  public String ask(String... words) {
    try (RawClient client = connectToPort(RawClient.TIMEOUT_MILLIS)) {
      return client.ask(words);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String setting(String assignment) {
    String found = "";
    for (String setting : settings) {
      found = setting.startsWith(assignment) ? setting.substring(assignment.length()) : found;
    }
    return found;
  }

  /** {@code kill -9}. */
  public void kill() {
    process.destroyForcibly();
    int code = awaitEnd();
    assertTrue(code == 137, "node " + port + " ended by itself with " + code + "\n" + log());
  }

  /** The node has ended, and what is in its data directory is gone. */
  public void deleteData() {
    try (var files = Files.walk(dataDirectory)) {
      for (Path path : files.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Begins to end the process; does not wait. */
  public void destroy() {
    if (process != null) {
      process.destroyForcibly();
    }
  }

  /** SIGTERM, and waits for a clean end. */
  public int stop() {
    process.destroy();
    return awaitEnd();
  }

  /** SIGSTOP. */
  public void pause() {
    signal("STOP");
  }

  /** SIGCONT. */
  public void resume() {
    signal("CONT");
  }

  public String log() {
    try {
      return Files.exists(log) ? Files.readString(log) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the process is gone though no test ended it. */
  public boolean hasEndedByItself() {
    return process != null && !process.isAlive() && !endWasSeen;
  }

  /** Prints the log of a process that has ended though no test ended it. */
  public void reportOwnEnd() {
    if (hasEndedByItself()) {
      System.out.println("node " + port + " has ended with " + process.exitValue() + "\n" + log());
    }
  }

  /** Ends the process, if it runs, paused or not. */
  public void end() {
    if (process != null && process.isAlive()) {
      kill();
    }
  }

  /** Waits until the process has ended, and returns its exit code. */
  public int awaitEnd() {
    try {
      assertTrue(process.waitFor(30, TimeUnit.SECONDS), "node " + port + " has not ended");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail("interrupted");
    }
    endWasSeen = true;
    StuckConnections.assertNoneIn(log());
    return process.exitValue();
  }

  private void signal(String name) {
    try {
      int code =
          new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
      assertTrue(code == 0, "kill -" + name + " ended with " + code);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail("interrupted");
    }
  }
}
