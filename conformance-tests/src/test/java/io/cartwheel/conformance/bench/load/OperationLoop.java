package io.cartwheel.conformance.bench.load;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link ClosedLoop} of operations. An operation is one round trip or more, each with a batch of
 * commands. It counts only if all its replies are as expected.
 */
@NullMarked
public final class OperationLoop implements ClosedLoop.Load {
  private static final int MAX_BATCH = 16;

  /** Makes up what the clients do. */
  public interface Operations {
    /**
     * @param previous the client's latest reply, which may hold a cursor
     * @return the batches of the client's next operation
     */
    List<List<Step>> next(int client, Reply previous);
  }

  /** One connection's place in its operation. */
  private static final class Client {
    final Queue<List<Step>> batches = new ArrayDeque<>();
    final Queue<Step> unsent = new ArrayDeque<>();
    final Queue<Step> unanswered = new ArrayDeque<>();
    Reply previous = Reply.NONE;
    boolean hasFailed;
  }

  private final Target target;
  private final Operations operations;
  private final List<Client> clients;
  private final Map<String, Long> failures = new TreeMap<>();
  private long completed;
  private boolean hasErrorReplies;

  private OperationLoop(Target target, int clients, Operations operations) {
    this.target = target;
    this.operations = operations;
    this.clients = Stream.generate(Client::new).limit(clients).toList();
  }

  /** Each client runs at least one operation, and finishes the one that it has begun. */
  public static Outcome run(Target target, int clients, Operations operations, long millis)
      throws IOException {
    OperationLoop load = new OperationLoop(target, clients, operations);
    ClosedLoop.Result result =
        ClosedLoop.run(
            new ClosedLoop.Shape(List.of(target.port()), clients, MAX_BATCH),
            load,
            ClosedLoop.Until.millis(millis));
    load.failures.putAll(result.errors());
    return new Outcome(load.completed, result.nanos(), load.failures, load.hasErrorReplies);
  }

  @Override
  public int nextBatch(int connection, int room, boolean isOver) {
    Client client = clients.get(connection);
    if (client.batches.isEmpty()) {
      if (isOver && client.previous != Reply.NONE) {
        return 0;
      }
      client.batches.addAll(operations.next(connection, client.previous));
      client.hasFailed = false;
    }
    client.unsent.addAll(target.confirmed(client.batches.remove()));
    return client.unsent.size();
  }

  @Override
  public void write(int connection, long number, CommandBuffer out) {
    Client client = clients.get(connection);
    Step step = client.unsent.remove();
    step.writeTo(out);
    client.unanswered.add(step);
  }

  @Override
  public void onReply(int connection, Reply reply) {
    Client client = clients.get(connection);
    Step step = client.unanswered.remove();
    client.previous = reply;
    client.hasFailed |= !step.accepts(reply);
    if (reply.error() != null) {
      // The closed loop counts the errors by their texts.
      hasErrorReplies = true;
    } else if (!step.accepts(reply)) {
      failures.merge(step.wrongReply(), 1L, Long::sum);
    }
    if (client.unanswered.isEmpty() && client.batches.isEmpty() && !client.hasFailed) {
      completed++;
    }
  }
}
