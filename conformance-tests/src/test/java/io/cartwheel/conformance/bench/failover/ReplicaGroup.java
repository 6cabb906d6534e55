package io.cartwheel.conformance.bench.failover;

import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Three machines that hold the same keys, and whose Sentinels name one of them as the master. */
public abstract class ReplicaGroup implements AutoCloseable {
  public static final int MACHINES = 3;

  static final String MASTER_NAME = "mymaster";

  private static final long AWAIT_MILLIS = TimeUnit.MINUTES.toMillis(3);

  final Network network;
  final Path directory;

  final Sandbox sandbox;
  private final Map<Integer, List<Process>> processes = new HashMap<>();

  ReplicaGroup(Sandbox sandbox, List<Integer> ports) throws IOException {
    this.network = new Network(ports);
    this.sandbox = sandbox;
    this.directory = sandbox.newDirectory();
  }

  /** The processes of a machine. They keep their files from one start to the next. */
  abstract List<ProcessBuilder> programs(int machine) throws IOException;

  /** Whether all machines have the same data, and are ready for a failover. */
  abstract boolean isWhole() throws IOException;

  /** Connects a client on a machine. */
  abstract Client connect(int machine);

  /** Does not wait until the machines serve. */
  public void start() throws IOException {
    for (int machine = 0; machine < MACHINES; machine++) {
      start(machine);
    }
  }

  public void awaitWhole() throws IOException {
    try {
      Await.quietly("all machines are in sync", AWAIT_MILLIS, this::isWholeAfterPause);
    } catch (AssertionError late) {
      List<String> log = Files.readAllLines(directory.resolve("printed-0"));
      throw new IOException(
          late.getMessage() + "; " + log.subList(Math.max(0, log.size() - 3), log.size()), late);
    }
  }

  /** Rapid questions would take CPU time from the servers that recover. */
  private boolean isWholeAfterPause() throws IOException {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
    return isWhole();
  }

  void start(int machine) throws IOException {
    List<Process> started = new ArrayList<>();
    processes.put(machine, started);
    Redirect log = Redirect.appendTo(directory.resolve("printed-" + machine).toFile());
    for (ProcessBuilder program : programs(machine)) {
      started.add(sandbox.start(program.redirectErrorStream(true).redirectOutput(log)));
    }
  }

  /** Sends all processes of a machine a signal, such as {@code KILL}. */
  void signal(int machine, String signal) throws IOException {
    List<String> command = new ArrayList<>(List.of("kill", "-" + signal));
    processes.get(machine).forEach(process -> command.add(Long.toString(process.pid())));
    sandbox.run(command, AWAIT_MILLIS);
  }

  void isolate(int machine) {
    network.isolate(machine);
  }

  void heal() {
    network.heal();
  }

  /** The machine that all Sentinels name. */
  int master() throws IOException {
    Set<Integer> named = new HashSet<>();
    for (int machine = 0; machine < MACHINES; machine++) {
      try (RawClient sentinel = new RawClient(network.sentinelPort(machine))) {
        named.add(masterPort(sentinel));
      }
    }
    if (named.size() > 1) {
      throw new IOException("the Sentinels name different masters: " + named);
    }
    return network.machineOf(named.iterator().next());
  }

  private static int masterPort(RawClient sentinel) throws IOException {
    String reply = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER_NAME);
    if (!reply.startsWith("*2")) {
      throw new IOException("a Sentinel names no master: " + reply.strip());
    }
    return Integer.parseInt(RawClient.text(RawClient.elements(reply).get(1)));
  }

  @Override
  public void close() {
    // SIGTERM would not end a paused process.
    processes.values().forEach(all -> all.forEach(Process::destroyForcibly));
    processes.values().forEach(all -> all.forEach(sandbox::end));
    network.close();
  }
}
