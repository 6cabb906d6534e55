package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.environment.Countdown;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * For the higher levels. Clients block on a new key. A writer then adds an element for each of
 * them, and deletes the key at once: in the same pipeline, or on another connection after the
 * reply. In a healthy cluster, every one of those clients gets an element.
 */
final class ServedWorkload implements Workload {
  /** The clients have taken their places by then. */
  private static final int ARRIVAL_MILLIS = 300;

  private static final int TIMEOUT_SECONDS = 1;

  private final Simulation simulation;
  private int rounds;

  ServedWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(1, this::round);
  }

  private void round(Connection writer, Runnable done) {
    String key = "served:" + rounds++;
    int kind = simulation.random.nextInt(3);
    List<Call> waits = new ArrayList<>();
    List<Call> writes = new ArrayList<>();
    Countdown ended = new Countdown();
    for (int left = simulation.random.nextInt(1, 4); left > 0; left--) {
      Connection waiter = simulation.connect(writer.database);
      if (waiter != null) {
        Runnable onReply = ended.add();
        waits.add(waitOf(kind, key));
        waiter.send(
            waits.getLast(),
            () -> {
              waiter.reset();
              onReply.run();
            });
      }
      writes.addAll(inAnyForm(writeOf(kind, key)));
    }
    Call delete = new Call("DEL", key);
    Runnable onDeleted = ended.add();
    simulation.time.afterMillis(
        ARRIVAL_MILLIS,
        () -> {
          if (simulation.random.nextBoolean()) {
            writer.send(Stream.concat(writes.stream(), Stream.of(delete)).toList(), onDeleted);
          } else {
            writer.send(writes, () -> sendElsewhere(writer, delete, onDeleted));
          }
        });
    ended.whenEnded(() -> {
      check(waits, writes);
      done.run();
    });
  }

  private static Call waitOf(int kind, String key) {
    return switch (kind) {
      case 0 -> new Call("BLPOP", key, TIMEOUT_SECONDS);
      case 1 -> new Call("BZPOPMIN", key, TIMEOUT_SECONDS);
      default -> new Call("XREAD", "BLOCK", 1_000 * TIMEOUT_SECONDS, "STREAMS", key, "$");
    };
  }

  /** The members of the sorted set are all the same, as the markers of a job queue are. */
  private static Call writeOf(int kind, String key) {
    return switch (kind) {
      case 0 -> new Call("RPUSH", key, "job");
      case 1 -> new Call("ZADD", key, 0, "marker");
      default -> new Call("XADD", key, "*", "f", "v");
    };
  }

  private List<Call> inAnyForm(Call write) {
    return switch (simulation.random.nextInt(4)) {
      case 0 -> Call.transaction(List.of(write));
      case 1 -> List.of(new Call("EVAL", "return redis.call(unpack(ARGV))", 0, write.words));
      default -> List.of(write);
    };
  }

  private void sendElsewhere(Connection writer, Call call, Runnable done) {
    Connection other = simulation.connect(writer.database);
    if (other == null) {
      done.run();
    } else {
      other.send(
          call,
          () -> {
            other.reset();
            done.run();
          });
    }
  }

  /** A writer waits 100 ms at most, which a fault or a long link can use up. */
  private void check(List<Call> waits, List<Call> writes) {
    boolean isOwed =
        simulation.isTransactional()
            && simulation.distances == Distances.NONE
            && simulation.extraDelayNanos == 0
            && simulation.operator.periods.size() == 1
            && simulation.operator.periods.getFirst().contains(writes.getLast())
            && Stream.concat(waits.stream(), writes.stream())
                .allMatch(call -> call.healthy && call.isAcknowledged());
    if (isOwed && waits.stream().anyMatch(wait -> wait.texts().isEmpty())) {
      throw new AssertionError("a wake-up is lost: " + waits + " beside " + writes);
    }
    simulation.count("rounds of served clients", isOwed ? 1 : 0);
  }

  @Override
  public void check() {
    simulation.await("end of the last round", simulation.clients::areIdle);
  }
}
