package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Three members with transactional keys, gateways, and clients that each wait for their replies.
 */
final class SpreadRig implements AutoCloseable {
  /** Work is that of all nodes for one run of a client's script, and waits are in milliseconds. */
  enum Count {
    MESSAGES,
    BYTES_SENT,
    BYTES_ALLOCATED,
    MEAN_WAIT,
    LONGEST_WAIT;

    boolean isWait() {
      return this == MEAN_WAIT || this == LONGEST_WAIT;
    }
  }

  private static final Pattern FAULT = Pattern.compile("^-(NOQUORUM|BUSY|CLUSTERDOWN) ");
  private static final int RUNS = 6;
  private static final long CLIENT_DELAY_NANOS = 100_000;

  /** Longer than a node remembers that a key was contended. */
  private static final long REST_MILLIS = 2_100;

  private final Simulation cluster;
  private final int size;

  SpreadRig(int gateways, int size, Path directory) {
    this.size = size;
    this.cluster = Simulation.prepare(new Setup(1, Setup.N, 1, Set.of(), true), directory);
    cluster.nodes.forEach(SimulatedNode::makeQuiet);
    cluster.startSteadyAt(Consistency.TRANSACTIONAL);
    for (int i = 0; i < gateways; i++) {
      cluster.gateways.addMetered();
    }
    cluster.gateways.startAll();
  }

  /** Runs these commands at a member, after it has deleted the keys that cases change. */
  void build(List<CommandTemplate> commands) {
    List<Call> calls = new ArrayList<>(List.of(new Call("DEL", "k", "{k}2", "other")));
    commands.forEach(command -> calls.addAll(command.calls(size, "")));
    cluster.query(new Connection(cluster, cluster.nodes.get(0)), calls);
  }

  /** Has so many clients repeat their scripts at so many of the gateways. */
  Map<Count, Double> measure(List<List<CommandTemplate>> scripts, int count, int gateways) {
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      SimulatedNode gateway = cluster.gateways.all.get(i * gateways / count);
      clients.add(
          new Client(gateway, scripts.get(i % scripts.size()), size - i * size / count * 3 / 4));
    }
    cluster.time.advanceMillis(REST_MILLIS);
    run(clients, 2);
    Map<Cost, Double> costs = cluster.meter.measure(() -> run(clients, RUNS));
    LongSummaryStatistics waits = new LongSummaryStatistics();
    for (Client client : clients) {
      waits.combine(client.waitNanos);
      client.connection.reset();
    }
    return new EnumMap<>(
        Map.of(
            Count.MESSAGES, costs.get(Cost.MESSAGES) / waits.getCount(),
            Count.BYTES_SENT, costs.get(Cost.BYTES) / waits.getCount(),
            Count.BYTES_ALLOCATED, costs.get(Cost.ALLOCATED) / waits.getCount(),
            Count.MEAN_WAIT, waits.getAverage() / 1e6,
            Count.LONGEST_WAIT, waits.getMax() / 1e6));
  }

  private void run(List<Client> clients, int runs) {
    clients.forEach(client -> client.start(runs));
    cluster.await("end of the clients", () -> clients.stream().allMatch(Client::isDone));
  }

  private final class Client {
    private final Connection connection;
    private final List<CommandTemplate> script;
    private final int ownSize;
    private LongSummaryStatistics waitNanos;
    private int runs;
    private long beganNanos;

    /**
     * @param ownSize fills its templates, so that the clients name different elements
     */
    Client(SimulatedNode gateway, List<CommandTemplate> script, int ownSize) {
      this.ownSize = ownSize;
      this.connection = new Connection(cluster, gateway, CLIENT_DELAY_NANOS, 0);
      this.script = script;
    }

    void start(int wanted) {
      runs = wanted;
      waitNanos = new LongSummaryStatistics();
      beginRun();
    }

    boolean isDone() {
      return waitNanos.getCount() == runs;
    }

    private void beginRun() {
      if (!isDone()) {
        beganNanos = cluster.time.monotonicNanos();
        send(0, "");
      }
    }

    private void send(int step, String previousReply) {
      if (step == script.size()) {
        waitNanos.accept(cluster.time.monotonicNanos() - beganNanos);
        beginRun();
        return;
      }
      // Another client may have undone what this one has prepared.
      Call call = script.get(step).calls(ownSize, previousReply).get(0).orError("");
      connection.send(
          call,
          () -> {
            if (call.texts().stream().anyMatch(FAULT.asPredicate())) {
              throw new AssertionError(call.toString());
            }
            send(step + 1, call.texts().stream().findFirst().orElse("null"));
          });
    }
  }

  @Override
  public void close() {
    cluster.allNodes().forEach(SimulatedNode::close);
  }
}
