package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * An operator's procedures on an {@link InitCluster} that begins with three members. The third is
 * the victim, which gets killed.
 */
@NullMarked
public final class OperatedCluster implements AutoCloseable {
  /** The limit of each procedure. */
  public static final long PATIENCE_MILLIS = TimeUnit.HOURS.toMillis(6);

  private static final long POLL_MILLIS = 100;

  private final Path command;
  private final Sandbox sandbox;
  private final InitCluster cluster;
  private final int first;
  private final int victim;
  private int spare;

  private OperatedCluster(Path command, Sandbox sandbox, InitCluster cluster) {
    this.command = command;
    this.sandbox = sandbox;
    this.cluster = cluster;
    this.first = InitCluster.plainPort(cluster.members().get(0));
    this.victim = cluster.members().get(InitCluster.MIN_MEMBERS - 1);
  }

  static OperatedCluster start(
      Path command, Startup startup, int gateways, Consumer<InitCluster> configure)
      throws IOException {
    InitCluster cluster =
        new InitCluster(command, startup, null, InitCluster.MIN_MEMBERS, gateways);
    configure.accept(cluster);
    cluster.start();
    return new OperatedCluster(command, startup.sandbox(), cluster);
  }

  public List<Integer> gatewayPorts() {
    return cluster.gateways();
  }

  /** Their ports without TLS. */
  public List<Integer> memberPorts() {
    return cluster.members().stream().map(InitCluster::plainPort).toList();
  }

  /** The present processes of all nodes. */
  public Servers servers() {
    return cluster.servers();
  }

  public void killVictim() {
    cluster.kill(victim);
  }

  public void deleteVictimsData() throws IOException {
    Path data = cluster.folder(victim).resolve("data");
    if (!data.toFile().isDirectory()) {
      throw new IOException("a member has no data in " + data);
    }
    Sandbox.delete(data.toFile());
  }

  /** Returns once it listens. */
  public void startVictim() throws IOException {
    startMember(victim);
  }

  private void startMember(int member) throws IOException {
    cluster.startMember(member);
    cluster.await(member, () -> Startup.isListening(InitCluster.plainPort(member)));
  }

  /** Starts a further member, and stages its join. */
  public void planJoin() throws IOException {
    spare = cluster.addMember();
    startMember(spare);
    await(() -> Console.ask(first, "RING JOIN " + InitCluster.nodeName(spare)).startsWith("+OK"));
  }

  /** Returns once that member has all its partitions. */
  public void commitJoin() throws IOException {
    Console.expectOk(first, "RING COMMIT");
    await(() -> Console.info(InitCluster.plainPort(spare), "ring", "stream_bytes") > 0);
    awaitWhole();
  }

  /** Returns once all members are in sync, and any of them could be stopped. */
  public void awaitWhole() throws IOException {
    for (int port : memberPorts()) {
      await(() ->
          Console.ask(port, "RING OKTOSTOP").startsWith("+OK")
              && Console.info(port, "ring", "ring_partitions_not_current") == 0);
    }
  }

  /** Runs a command of {@code cartwheel} against the first member; returns what it has printed. */
  public String runTool(String... words) throws IOException {
    return sandbox.run(cluster.tool(words), PATIENCE_MILLIS);
  }

  /** How long a command of {@code cartwheel} takes that does nothing. */
  public long toolStartNanos() throws IOException {
    long begunNanos = System.nanoTime();
    sandbox.run(List.of(command.toString(), "--version"), PATIENCE_MILLIS);
    return System.nanoTime() - begunNanos;
  }

  private void await(Startup.Condition condition) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
    while (!condition.holds()) {
      if (!cluster.areAllAlive()) {
        throw new IOException("a node has died");
      } else if (System.nanoTime() - deadline > 0) {
        throw new IOException("the cluster does not settle");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
