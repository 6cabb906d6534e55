package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Clients that send pipelines of operations on different keys. They keep in step, so that a turn of
 * a loop finds several pipelines, as it does under load.
 */
final class PipelinedLoad implements CostLoad {
  static final int OPERATIONS = 192;
  private static final int CLIENTS = 4;
  private static final int DEPTH = 16;

  /** Commands, and the scalars that the reply to the last one must have, in any order. */
  record Operation(List<Call> calls, List<String> expected) {
    static Operation of(Call call, String... expected) {
      return new Operation(List.of(call), List.of(expected));
    }

    void check() {
      Call last = Call.last(calls);
      assertEquals(
          expected.stream().sorted().toList(),
          last.texts().stream().sorted().toList(),
          last::toString);
    }
  }

  private final Simulation simulation;
  private final List<Connection> connections;
  private final IntFunction<Operation> operations;
  private final int depth;
  private int sent;
  private int checked;

  /**
   * @param operations by number; the first {@link #OPERATIONS} are the warm-up
   */
  PipelinedLoad(Simulation simulation, IntFunction<Operation> operations) {
    this(simulation, CLIENTS, DEPTH, operations);
  }

  PipelinedLoad(Simulation simulation, int clients, int depth, IntFunction<Operation> operations) {
    this.depth = depth;
    this.simulation = simulation;
    this.connections =
        IntStream.range(0, clients)
            .mapToObj(client -> CostLoad.connect(simulation, client))
            .toList();
    this.operations = operations;
  }

  @Override
  public void warmUp() {
    run();
  }

  @Override
  public int run() {
    int end = sent + OPERATIONS;
    sendUpTo(end);
    simulation.await("reply to every command", () -> checked == end);
    return OPERATIONS;
  }

  private void sendUpTo(int end) {
    connections.forEach(connection -> sendPipeline(connection, end));
  }

  private void sendPipeline(Connection connection, int end) {
    List<Operation> pipeline = IntStream.range(sent, sent + depth).mapToObj(operations).toList();
    sent += depth;
    connection.send(
        pipeline.stream().flatMap(operation -> operation.calls.stream()).toList(),
        () -> {
          pipeline.forEach(Operation::check);
          checked += depth;
          if (checked == sent && sent < end) {
            sendUpTo(end);
          }
        });
  }

  @Override
  public int independentOperations() {
    return connections.size() * depth;
  }
}
