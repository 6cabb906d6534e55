package io.cartwheel.resp.simulate;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * For the higher levels, in a database of its own. Clients take one of a few seats if a scan or a
 * count finds a free one, in scripts and in transactions. No two that write may have found the same
 * number of keys.
 */
final class SeatWorkload implements Workload {
  static final int DATABASE = 10;

  private static final String TAKE =
      """
      local found = ARGV[1] == 'true' and redis.call('DBSIZE') or #redis.call('KEYS', '*')
      redis.call('SET', KEYS[1], 'taken')
      return found\
      """;

  /** Each scan passes over all keys. */
  private static final int MAX_SEATS = 24;

  private final Simulation simulation;
  private final List<Call> takes = new ArrayList<>();
  private int seats;

  SeatWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(3, this::take);
  }

  private void take(Connection connection, Runnable done) {
    if (seats >= MAX_SEATS * (simulation.isHealthy() ? 2 : 1)) {
      done.run();
      return;
    }
    String seat = "seat:" + seats++;
    // During a failure, DBSIZE counts at an owner that may have missed a write.
    boolean counts = simulation.setup.faults().isEmpty() && simulation.random.nextBoolean();
    List<Call> calls =
        simulation.random.nextBoolean()
            ? List.of(new Call("EVAL", TAKE, 1, seat, counts))
            : Call.transaction(
                List.of(
                    counts ? new Call("DBSIZE") : new Call("KEYS", "*"),
                    new Call("SET", seat, "taken")));
    takes.add(Call.last(calls));
    connection.send(calls, done);
  }

  @Override
  public void check() {
    Map<Long, Call> byFound = new HashMap<>();
    for (Call take : takes) {
      if (take.isAcknowledged()
          && !take.hasFaultError()
          && simulation.operator.periods.getFirst().contains(take)) {
        Reply found = take.reply instanceof Reply.Array ? take.items().getFirst() : take.reply;
        Call rival =
            byFound.put(
                found instanceof Reply.Int count ? count.value() : (long) Call.texts(found).size(),
                take);
        if (rival != null) {
          throw new AssertionError("the same keys are found by " + rival + " and " + take);
        }
      }
    }
  }
}
