package io.cartwheel.server.cli;

import com.typesafe.config.ConfigUtil;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ReportedState;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.settings.ConfigFile;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.support.Shell;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** One process of a local cluster. */
final class LocalNode {
  private static final int START_MILLIS = 60_000;
  private static final int SLOW_STOP_MILLIS = 10_000;

  /** Several nodes share this machine. */
  private static final String HEAP = "-Xmx512m";

  private final String title;
  private final int port;
  private final Path directory;
  private final List<String> overrides;
  private final ServerUrl url;

  /** Set by {@link #start}. */
  @SuppressWarnings("NullAway.Init")
  private Process process;

  /**
   * @param title how messages call it, as "node 1"
   * @param url at which it will serve
   * @param overrides options of {@code cartwheel server} that override the settings file
   */
  LocalNode(String title, ServerUrl url, Path directory, List<String> overrides) {
    this.title = title;
    this.url = url;
    this.port = url.port();
    this.directory = directory;
    this.overrides = new ArrayList<>(overrides);
  }

  String title() {
    return title;
  }

  int port() {
    return port;
  }

  Process process() {
    return process;
  }

  Path log() {
    return directory.resolve("node.log");
  }

  Path settings() {
    return directory.resolve("cartwheel.conf");
  }

  /** What a user types to start this node again. */
  String commandLine() {
    return Shell.quote(System.getProperty("cartwheel-launcher", "cartwheel"))
        + " server --config "
        + Shell.quote(settings().toString())
        + overrides.stream().map(option -> " " + Shell.quote(option)).collect(Collectors.joining());
  }

  /** Whether an earlier run has made its directory. */
  boolean hasDirectory() {
    return Files.exists(directory);
  }

  /**
   * Writes the node's settings if there are none.
   *
   * @param seeds the peer addresses of all nodes of the cluster, which share this machine
   * @param secret of the cluster; empty for one of an earlier release that has none
   */
  void prepare(List<String> seeds, String secret) {
    try {
      Files.createDirectories(directory);
      if (!Files.exists(settings())) {
        Files.writeString(
            Files.createFile(settings(), LocalSecret.OWNER_ONLY),
            "cartwheel {\n  cluster { name = local, seeds = [\""
                + String.join("\", \"", seeds)
                + "\"] }\n"
                + (secret.isEmpty()
                    ? ""
                    : "  cluster.secret = " + ConfigUtil.quoteString(secret) + "\n")
                + "  node.data-dir = "
                + ConfigUtil.quoteString(directory.resolve("data").toString())
                + "\n  resp.port = "
                + port
                + "\n  # A laptop that wakes up has the right time.\n  clock.step-delay = 0s"
                + "\n  # The nodes share the cores of this machine, and leave one to clients.\n  node.loops = "
                + Math.max(1, (Runtime.getRuntime().availableProcessors() - 1) / seeds.size())
                + "\n}\n");
      }
    } catch (IOException e) {
      throw cannotStart(e);
    }
  }

  /**
   * Gives the node a setting, after {@link #prepare}. It goes into a file that lacks it, so that a
   * start by hand needs no option. The constructor's overrides win over it.
   *
   * @param word a value that needs no quotes
   */
  void require(String name, String word) {
    // The node logs the warnings.
    String present = FileSettings.read(settings(), warning -> {}).get(name);
    if (present == null ? !tryAdd(name, word) : !present.equals(word)) {
      overrides.add(0, "-Dcartwheel." + name + "=" + word);
    }
  }

  private boolean tryAdd(String name, String word) {
    try {
      ConfigFile.add(settings(), name, word);
      return true;
    } catch (IOException unwritable) {
      return false;
    }
  }

  /** Overrides a setting for this start, unless the node's file names it. */
  void overrideUnlessNamed(String name, String word) {
    if (!FileSettings.read(settings(), warning -> {}).containsKey(name)) {
      overrides.add("-Dcartwheel." + name + "=" + word);
    }
  }

  /**
   * Starts its process, after {@link #prepare}.
   *
   * @param main the class that runs a node when it is told {@code server}
   */
  void start(Class<?> main) {
    List<String> command = new ArrayList<>(java());
    command.addAll(List.of(main.getName(), "server", "--config", settings().toString()));
    command.addAll(overrides);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    // The variable would override the level that has been settled in the file.
    builder.environment().remove(LocalLevel.VARIABLE);
    try {
      process = builder.start();
    } catch (IOException e) {
      throw cannotStart(e);
    }
  }

  private UserError cannotStart(IOException cause) {
    return new UserError(UserError.OTHER, title + " cannot be started: " + cause);
  }

  /**
   * Returns once the node serves; fails if it ends, or takes longer than a minute.
   *
   * @param awaitsLevel whether the level in its file must be in effect, too
   */
  void awaitServing(boolean awaitsLevel) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(START_MILLIS);
    while (!isServing(awaitsLevel)) {
      if (!process.isAlive()) {
        throw new UserError(UserError.OTHER, title + " ended at its start: " + lastLogLine());
      }
      if (System.nanoTime() > deadline) {
        throw new UserError(
            UserError.OTHER,
            title + " does not serve after " + START_MILLIS / 1000 + " s; see " + log());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  /** Sends SIGTERM, and then SIGCONT, because a node that the user has paused would never end. */
  void beginStop() {
    process.destroy();
    try {
      if (process.isAlive()) {
        new ProcessBuilder("/bin/sh", "-c", "kill -CONT " + process.pid()).start().onExit().join();
      }
    } catch (IOException e) {
      System.out.println("cannot send SIGCONT to " + title + ": " + e.getMessage());
    }
  }

  /** Has no time limit, because the node itself gives up a stop that makes no progress. */
  void awaitEnd() {
    try {
      if (!process.waitFor(SLOW_STOP_MILLIS, TimeUnit.MILLISECONDS)) {
        System.out.println(
            title + " is still stopping; kill -9 " + process.pid() + " ends it at once");
        process.waitFor();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The command that starts a node's JVM, up to its main class. */
  static List<String> java() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
    // The JVM does not start with an initial heap above the maximum.
    if (flags.stream().noneMatch(flag -> flag.startsWith("-Xms"))) {
      command.add(HEAP);
    }
    command.addAll(flags.stream().filter(LocalNode::passesOn).toList());
    String more = System.getenv("CARTWHEEL_JAVA_OPTS");
    if (more != null && !more.isBlank()) {
      command.addAll(Arrays.asList(more.trim().split("\\s+")));
    }
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    return command;
  }

  /**
   * The settings for heap and compiler are for this small process; the launcher's other flags are
   * for the nodes, too.
   */
  private static boolean passesOn(String flag) {
    return !flag.startsWith("-Xm") && !flag.startsWith("-XX:Tiered");
  }

  private boolean isServing(boolean awaitsLevel) {
    try (NodeClient client = NodeClient.connect(url)) {
      return hasStarted(ReportedState.ofInfo(client.text("INFO", "ring")))
          && (!awaitsLevel || hasAppliedItsFile(client));
    } catch (ErrorReplyException e) {
      return isLockedOut(e);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * A site that an earlier run has removed is never ready, and {@link LocalSites} waits for one
   * that fills.
   */
  private static boolean hasStarted(NodeState state) {
    return state.conditions().stream()
        .filter(condition -> !condition.severity().isReady())
        .allMatch(
            EnumSet.of(
                    Condition.SITE_FILLING,
                    Condition.SITE_INCOMPLETE,
                    Condition.SITE_REMOVED,
                    Condition.SITE_OUTDATED)
                ::contains);
  }

  /** The users of an earlier run keep this client out, so the cluster is there. */
  static boolean isLockedOut(ErrorReplyException error) {
    return List.of("NOAUTH", "WRONGPASS", "NOPERM").contains(error.code());
  }

  private String lastLogLine() {
    try {
      List<String> lines = Files.readAllLines(log());
      return lines.isEmpty() ? "no log" : lines.get(lines.size() - 1);
    } catch (IOException e) {
      return "no log: " + e;
    }
  }

  /**
   * A level takes effect by a change of the keyspaces, unless commands have taken the file's place.
   */
  private static boolean hasAppliedItsFile(NodeClient client) throws IOException {
    return client
        .text("RING", "KEYSPACE", "STATUS")
        .lines()
        .anyMatch(line ->
            line.contains("step=done")
                && (line.contains("own-file=same") || line.contains("source=commands")));
  }
}
