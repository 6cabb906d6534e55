package io.cartwheel.resp.simulate;

import io.cartwheel.resp.simulate.PipelinedLoad.Operation;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Pipelines of 32 operations whose commands wait for each other, as an application sends them that
 * has a single connection.
 */
enum ChainedPipeline {
  SCRIPTS("scripts", 6),
  SCRIPT_AND_GET("script-get", 6),
  PUSH_AND_LENGTH("rpush-llen", 6),
  MULTI_WITH_PUBLISH("multi-publish", 7),
  BLOCKING_MOVE("brpoplpush", 8);

  private static final int DEPTH = 32;
  private static final String COUNT = "return redis.call('INCR', KEYS[1])";

  /** In the table of budgets. */
  final String row;

  /** Of a whole pipeline, with three nodes and below the level linearizable. */
  final int maxRoundTrips;

  ChainedPipeline(String row, int maxRoundTrips) {
    this.row = row;
    this.maxRoundTrips = maxRoundTrips;
  }

  /** One client on keys of its own, for a warm-up and {@link CostLoad#runs} runs. */
  final class Load implements CostLoad {
    private final Simulation simulation;
    private final int node;
    private final String prefix;
    private Connection connection;
    private String sha;
    private int sent;
    private long waitedNanos;

    private Load(Simulation simulation, int node) {
      this.simulation = simulation;
      this.node = node;
      this.prefix = row + node + ":";
    }

    @Override
    public void warmUp() {
      connection = new Connection(simulation, simulation.nodes.get(node), 1_000, 0);
      sha = simulation.query("SCRIPT", "LOAD", COUNT).texts().get(0);
      simulation.query("SET", prefix + "setting", "on");
      simulation.query(
          "LPUSH", prefix + "todo", IntStream.range(0, (runs() + 1) * DEPTH).boxed().toList());
      run();
    }

    @Override
    public int run() {
      List<Operation> pipeline =
          IntStream.range(sent, sent + DEPTH).mapToObj(this::operation).toList();
      sent += DEPTH;
      List<Call> calls = pipeline.stream().flatMap(one -> one.calls().stream()).toList();
      Call last = Call.last(calls);
      connection.send(calls, () -> {});
      simulation.await("reply to every command", () -> last.reply != null);
      pipeline.forEach(Operation::check);
      waitedNanos = last.endedNanos - last.beganNanos;
      return DEPTH;
    }

    /** How long the client has waited in the latest run, in round trips between nodes. */
    double roundTrips() {
      return waitedNanos / (2.0 * CostMeter.DELAY_NANOS);
    }

    @Override
    public int independentOperations() {
      return DEPTH;
    }

    private Operation operation(int number) {
      String own = prefix + number % DEPTH;
      String visit = Integer.toString(1 + number / DEPTH);
      Call script = new Call("EVALSHA", sha, 1, own);
      return switch (ChainedPipeline.this) {
        case SCRIPTS -> Operation.of(script, visit);
        case SCRIPT_AND_GET ->
            new Operation(List.of(script, new Call("GET", prefix + "setting")), List.of("on"));
        case PUSH_AND_LENGTH ->
            new Operation(
                List.of(new Call("RPUSH", prefix, number), new Call("LLEN", prefix)),
                List.of(Integer.toString(number + 1)));
        case MULTI_WITH_PUBLISH ->
            new Operation(
                Call.transaction(
                    List.of(
                        new Call("INCR", own),
                        new Call("INCR", prefix),
                        new Call("PUBLISH", "news", number))),
                List.of(visit, Integer.toString(number + 1), "0"));
        case BLOCKING_MOVE ->
            Operation.of(
                new Call("BRPOPLPUSH", prefix + "todo", prefix + "active", 5),
                Integer.toString(number));
      };
    }
  }

  /** For a client of the node with this index. */
  Load at(Simulation simulation, int node) {
    return new Load(simulation, node);
  }
}
