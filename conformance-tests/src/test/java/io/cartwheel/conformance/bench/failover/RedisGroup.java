package io.cartwheel.conformance.bench.failover;

import io.cartwheel.conformance.bench.server.Console;
import io.cartwheel.conformance.bench.server.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A master and two replicas, with a Sentinel beside each and a quorum of two. That is the basic
 * setup in Sentinel's manual.
 */
public final class RedisGroup extends ReplicaGroup {
  /** What differs from the defaults. */
  public enum Setup {
    /** Nothing does. A master counts as down after 30 seconds. */
    DEFAULTS("Redis, defaults"),
    /** Clients use WAIT. The servers have an append-only file, and need a replica to write. */
    SAFE("Redis, WAIT"),
    /** The same, and a master counts as down after a second, like a node of Cartwheel. */
    SAFE_AND_QUICK("Redis, WAIT, down after 1 s");

    public final String label;

    Setup(String label) {
      this.label = label;
    }
  }

  private final Setup setup;

  public RedisGroup(Sandbox sandbox, List<Integer> ports, Setup setup) throws IOException {
    super(sandbox, ports);
    this.setup = setup;
  }

  @Override
  List<ProcessBuilder> programs(int machine) throws IOException {
    Path data = directory.resolve("data-" + machine);
    Path server = data.resolve("redis.conf");
    Path sentinel = data.resolve("sentinel.conf");
    // Both programs record a failover in these files, so a restart must find them as they were.
    if (!Files.exists(data)) {
      Files.createDirectory(data);
      Files.write(server, serverSettings(machine));
      Files.write(sentinel, sentinelSettings(machine));
    }
    return List.of(
        new ProcessBuilder("redis-server", server.toString()).directory(data.toFile()),
        new ProcessBuilder("redis-server", sentinel.toString(), "--sentinel")
            .directory(data.toFile()));
  }

  private List<String> serverSettings(int machine) {
    List<String> lines = addresses(machine, network.serverPort(machine));
    lines.add("replica-announce-port " + network.publicServerPort(machine));
    if (machine > 0) {
      lines.add("replicaof 127.0.0.1 " + network.publicServerPort(0));
    }
    if (waitsForReplica()) {
      lines.addAll(List.of("appendonly yes", "min-replicas-to-write 1", "min-replicas-max-lag 10"));
    }
    return lines;
  }

  private List<String> sentinelSettings(int machine) {
    List<String> lines = addresses(machine, network.sentinelPort(machine));
    lines.add("sentinel announce-ip 127.0.0.1");
    lines.add("sentinel announce-port " + network.publicSentinelPort(machine));
    lines.add(
        "sentinel monitor " + MASTER_NAME + " 127.0.0.1 " + network.publicServerPort(0) + " 2");
    if (setup == Setup.SAFE_AND_QUICK) {
      lines.add("sentinel down-after-milliseconds " + MASTER_NAME + " 1000");
      // After a split vote, the next election waits for twice this time.
      lines.add("sentinel failover-timeout " + MASTER_NAME + " 5000");
    }
    return lines;
  }

  private static List<String> addresses(int machine, int port) {
    return new ArrayList<>(
        List.of(
            "port " + port,
            "bind 127.0.0.1",
            "bind-source-addr " + Network.address(machine).getHostAddress()));
  }

  @Override
  boolean isWhole() throws IOException {
    int master = master();
    for (int machine = 0; machine < MACHINES; machine++) {
      String replication = Console.ask(network.serverPort(machine), "INFO replication");
      boolean hasItsRole =
          machine == master
              ? replication.contains("role:master")
              : replication.contains("master_port:" + network.publicServerPort(master))
                  && replication.contains("master_link_status:up");
      String watched = Console.ask(network.sentinelPort(machine), "INFO sentinel");
      if (!hasItsRole || !watched.matches("(?s).*status=ok,.*slaves=2,sentinels=3.*")) {
        return false;
      }
    }
    return true;
  }

  @Override
  Client connect(int machine) {
    return Client.throughSentinels(network, machine, waitsForReplica());
  }

  /** Whether a write counts as acknowledged only once {@code WAIT} has found it at a replica. */
  private boolean waitsForReplica() {
    return setup != Setup.DEFAULTS;
  }
}
