package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.environment.Countdown;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * For the higher levels, in a database of its own. Clients write a few keys while others flush
 * them. A flush that succeeds has missed no key that nobody has written since it was sent. And once
 * a client has seen a flush delete something, that flush leaves all later writes alone.
 */
final class FlushWorkload implements Workload {
  static final int DATABASE = 9;

  private static final int KEYS = 12;

  private final Simulation simulation;

  private final List<Call> flushes = new ArrayList<>();
  private int rounds;

  FlushWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(1, (connection, done) -> new Round(connection, done).fill());
  }

  /** Fills new keys, flushes, and pushes to all of them as soon as one is gone. */
  private final class Round {
    private final Connection client;
    private final Runnable done;
    private final List<String> keys;
    private final List<Call> fills;
    private final Call flush = new Call("FLUSHDB");

    Round(Connection client, Runnable done) {
      this.client = client;
      this.done = done;
      int round = rounds++;
      this.keys = IntStream.range(0, KEYS).mapToObj(key -> "flushed:" + round + ":" + key).toList();
      this.fills = keys.stream().map(key -> new Call("RPUSH", key, "old")).toList();
    }

    void fill() {
      client.send(fills, this::beginFlush);
    }

    private void beginFlush() {
      Connection flusher = simulation.connect(DATABASE);
      if (flusher == null || !fills.stream().allMatch(Call::isAcknowledged)) {
        done.run();
        return;
      }
      flushes.add(flush);
      Countdown ended = new Countdown();
      Runnable onFlushed = ended.add();
      flusher.send(
          flush,
          () -> {
            flusher.reset();
            onFlushed.run();
          });
      List<Call> pushes = new ArrayList<>();
      awaitDeletion(pushes, ended.add());
      ended.whenEnded(() -> {
        List<Call> reads = keys.stream().map(key -> new Call("LRANGE", key, 0, -1)).toList();
        client.send(
            reads,
            () -> {
              judge(pushes, reads);
              done.run();
            });
      });
    }

    private void awaitDeletion(List<Call> pushes, Runnable then) {
      List<Call> looks =
          simulation.some(3, keys).stream().map(key -> new Call("LLEN", key)).toList();
      client.send(
          looks,
          () -> {
            if (looks.stream().anyMatch(look -> look.texts().equals(List.of("0")))) {
              simulation
                  .some(KEYS / 2, keys)
                  .forEach(key -> pushes.add(new Call("RPUSH", key, "new")));
              client.send(pushes, then);
            } else if (flush.outcome == Call.Outcome.PENDING
                && looks.stream().allMatch(Call::isAcknowledged)) {
              awaitDeletion(pushes, then);
            } else {
              then.run();
            }
          });
    }

    private void judge(List<Call> pushes, List<Call> reads) {
      // An earlier flush that went on without its client may be the one that was seen deleting.
      boolean isAlone = flushes.stream().allMatch(one -> one == flush || one.reply != null);
      for (Call read : reads) {
        Call push =
            pushes.stream()
                .filter(one -> one.words.get(1).equals(read.words.get(1)))
                .findAny()
                .orElse(null);
        if (!read.isAcknowledged() || !simulation.operator.periods.getFirst().contains(read)) {
          continue;
        }
        if (push == null && flush.isAcknowledged() && !read.texts().isEmpty()) {
          throw new AssertionError(flush + " has missed a key: " + read);
        } else if (push != null
            && push.isAcknowledged()
            && isAlone
            && !push.texts().equals(List.of("" + read.texts().size()))) {
          throw new AssertionError(flush + " has not left the key of " + push + " whole: " + read);
        }
      }
      simulation.count("writes beside a flush", pushes.size());
    }
  }

  @Override
  public void check() {
    simulation.await("end of the last round", simulation.clients::areIdle);
  }
}
