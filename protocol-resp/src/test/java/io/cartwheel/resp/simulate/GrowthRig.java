package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import io.cartwheel.resp.simulate.CostMeter.DiskWork;
import io.cartwheel.resp.simulate.GrowthTrial.Place;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Four nodes with the keys of one section at one size, on which trials are measured. */
final class GrowthRig implements AutoCloseable {
  /** What is counted, at all nodes together. */
  enum Count {
    ROWS_READ(12, 6),
    ROWS_STORED(12, 6),
    BYTES_READ(8 << 10, 600),
    BYTES_STORED(16 << 10, 600),
    BYTES_SENT(8 << 10, 600),
    BYTES_ALLOCATED(64 << 10, 3_000),
    /**
     * Serial round trips between nodes, judged only at a gateway. A linear command may take one for
     * every 250 elements.
     */
    ROUNDS(4, 0.004);

    /**
     * What a large key may cost whatever a small one does. It covers a block of a string, or the
     * pages on one path of an index, at each replica.
     */
    final long allowance;

    /**
     * The same for each element, if the cost may be linear. A small key can hide such a cost: its
     * elements share a record, and its scripts need no transaction.
     */
    final double elementAllowance;

    Count(long allowance, double elementAllowance) {
      this.allowance = allowance;
      this.elementAllowance = elementAllowance;
    }
  }

  /** A command was refused, or has not done what its case is about. */
  static final class WrongReply extends RuntimeException {
    private static final long serialVersionUID = 1;

    WrongReply(String message) {
      super(message.substring(0, Math.min(200, message.length())));
    }
  }

  private static final int NODES = Setup.N + 1;
  private static final long CLIENT_DELAY_NANOS = 100_000;
  private static final long REPLY_LIMIT_MILLIS = 120_000;

  /** After the reply, the last replica gets the write and locks are released. */
  private static final long TAIL_MILLIS = 8;

  /** Longer than an index keeps its changed pages waiting, and than a pass over all rows rests. */
  private static final long LONG_REST_MILLIS = 700;

  /** Longer than the sweep of a collection rests between its slices. */
  private static final long SHORT_REST_MILLIS = 12;

  private static final Pattern NODE_NAME = Pattern.compile("n(\\d)\\(up\\)");

  private final Simulation cluster;
  private final GrowthCase.Section section;
  private final int size;
  private final Map<Place, Connection> clients = new EnumMap<>(Place.class);
  private final List<Connection> owners;
  private boolean isBuilt;

  GrowthRig(GrowthCase.Section section, int size, Consistency level, Path directory) {
    this.section = section;
    this.size = size;
    this.cluster = Simulation.prepare(new Setup(1, NODES, 1, Set.of(), true), directory);
    for (SimulatedNode node : cluster.nodes) {
      node.makeQuiet();
      allowLargeValues(node);
    }
    cluster.startSteadyAt(level);
    // The owners come first, and then the fallback.
    List<Connection> preferred =
        NODE_NAME
            .matcher(String.valueOf(cluster.query("RING", "WHERE", "k").reply))
            .results()
            .map(name -> cluster.nodes.get(Integer.parseInt(name.group(1))))
            .map(node -> new Connection(cluster, node, CLIENT_DELAY_NANOS, 0))
            .toList();
    this.owners = preferred.subList(0, Setup.N);
    clients.put(Place.OWNER, owners.get(1));
    clients.put(Place.NON_OWNER, preferred.get(Setup.N));
  }

  /** Starts the node for {@link Place#GATEWAY}. */
  void addGateway(NodeSettings.Limits limits) {
    SimulatedNode gateway = cluster.gateways.addMetered();
    gateway.nodeLimits = limits;
    allowLargeValues(gateway);
    cluster.gateways.startAll();
    clients.put(Place.GATEWAY, new Connection(cluster, gateway, CLIENT_DELAY_NANOS, 0));
  }

  private static void allowLargeValues(SimulatedNode node) {
    node.config.maxValueSizeBytes = node.nodeLimits.maxValueSizeBytes();
    node.config.protoMaxBulkLenBytes = 2L * node.nodeLimits.maxValueSizeBytes();
  }

  /** Runs a trial's command several times, and returns the median of each count. */
  Map<Count, Long> measure(GrowthTrial trial, int warmUps, int runs) {
    List<Map<Count, Long>> samples = new ArrayList<>();
    for (int run = 0; run < warmUps + runs; run++) {
      samples.add(runOnce(trial));
      // RANDOMKEY reads a row itself, and equal rests would put all its runs on the same timer.
      if (runs > 1 && isBuilt && cluster.meter.diskWork().rowsRead() > 1) {
        // It may have met the periodic pass over all rows, which the next run must not meet too.
        awaitRest(LONG_REST_MILLIS);
        // A key that has rested writes whole pages of its index, and a busy one a journal.
        runOnce(trial);
      }
    }
    Map<Count, Long> medians = new EnumMap<>(Count.class);
    for (Count count : Count.values()) {
      medians.put(
          count,
          samples.stream()
              .skip(warmUps)
              .map(one -> one.get(count))
              .sorted()
              .toList()
              .get(runs / 2));
    }
    return medians;
  }

  private Map<Count, Long> runOnce(GrowthTrial trial) {
    GrowthCase subject = trial.subject();
    Connection client = Objects.requireNonNull(clients.get(trial.route().place()));
    if (!isBuilt) {
      // A gateway may have too little memory to write the keys.
      build(trial.route().place() == Place.GATEWAY ? owners.get(0) : client);
    }
    isBuilt = !subject.destroys();
    String previousReply = runAll(client, subject.preparation());
    awaitRest(SHORT_REST_MILLIS);
    List<Call> calls = trial.wrap(subject.command().calls(size, previousReply).get(0));
    Runnable completion = send(client, calls);
    Map<Cost, Double> costs = cluster.meter.measure(completion);
    DiskWork disk = cluster.meter.diskWork();
    if (subject.spec().name().equals("watch")) {
      runAll(client, CommandTemplate.parseAll("UNWATCH"));
    }
    check(trial, Call.last(calls), disk);
    return Map.of(
        Count.ROWS_READ, disk.rowsRead(),
        Count.ROWS_STORED, disk.rowsStored(),
        Count.BYTES_READ, disk.bytesRead(),
        Count.BYTES_STORED, disk.bytesStored(),
        Count.BYTES_SENT, Objects.requireNonNull(costs.get(Cost.BYTES)).longValue(),
        Count.BYTES_ALLOCATED, Objects.requireNonNull(costs.get(Cost.ALLOCATED)).longValue(),
        Count.ROUNDS, Math.round(Objects.requireNonNull(costs.get(Cost.ROUNDS))));
  }

  /** A command that misses its key would be cheap at any size. */
  private static void check(GrowthTrial trial, Call call, DiskWork disk) {
    String expected = trial.subject().reply();
    String text = textOf(call);
    boolean isRight;
    if (expected != null) {
      isRight = text.startsWith(expected);
    } else if (text.startsWith("-") && !text.equals("-1")) {
      isRight = false;
    } else {
      isRight = trial.subject().spec().isWrite() ? disk.rowsStored() > 0 : !text.equals("null");
    }
    if (!isRight) {
      throw new WrongReply("answers " + text + ", and stores " + disk.rowsStored() + " rows");
    }
  }

  private static String textOf(Call call) {
    boolean isExec = call.words.equals(List.of("EXEC")) && call.reply instanceof Reply.Array;
    return firstScalar(isExec ? call.items().get(0) : call.reply);
  }

  /** "null" if the reply has none. */
  private static String firstScalar(@Nullable Reply reply) {
    if (reply instanceof Reply.Array array && !array.items().isEmpty()) {
      return firstScalar(array.items().get(0));
    }
    return reply instanceof Reply.Double number
        ? Double.toString(Math.abs(number.value()))
        : Call.texts(reply).stream().findFirst().orElse("null");
  }

  private void build(Connection client) {
    runAll(client, CommandTemplate.parseAll("DEL k {k}2 other"));
    runAll(client, section.build());
    if (section.hasLargeValue()) {
      // A large value enters a node's cache when it is read there.
      owners.forEach(owner -> runAll(owner, CommandTemplate.parseAll("DUMP k")));
    }
    awaitRest(LONG_REST_MILLIS);
  }

  /** Lets earlier commands' background work end, such as the sweep of what they have removed. */
  private void awaitRest(long quietMillis) {
    do {
      cluster.meter.measure(() -> cluster.time.advanceMillis(quietMillis));
    } while (!cluster.meter.diskWork().equals(DiskWork.NONE));
  }

  /** Returns the last reply. */
  private String runAll(Connection client, List<CommandTemplate> commands) {
    String reply = "";
    for (CommandTemplate command : commands) {
      List<Call> calls = command.calls(size, reply);
      send(client, calls).run();
      for (Call call : calls) {
        if (!call.isAcknowledged()) {
          throw new WrongReply(command + " answers " + textOf(call));
        }
      }
      reply = textOf(Call.last(calls));
    }
    return reply;
  }

  /** Encodes the calls at once. The nodes do nothing until the result is run. */
  private Runnable send(Connection client, List<Call> calls) {
    calls.forEach(call -> call.orError(""));
    client.send(calls, () -> {});
    Call last = Call.last(calls);
    return () -> {
      if (!cluster.time.runUntil(() -> last.outcome != Call.Outcome.PENDING, REPLY_LIMIT_MILLIS)) {
        throw new AssertionError("no reply to " + last.words.get(0) + " in " + section.name());
      }
      cluster.time.advanceMillis(TAIL_MILLIS);
    };
  }

  @Override
  public void close() {
    cluster.allNodes().forEach(SimulatedNode::close);
  }
}
