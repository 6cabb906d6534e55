package io.cartwheel.resp.simulate;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Clients block on several keys, which transactions, pipelines and deletes then change. In a
 * healthy cluster no client may stay blocked while a key has had something for it for a second, and
 * a reader gets all streams that a transaction has filled.
 *
 * <p>Most of that happens in short {@link WakeRound}s. One reader stays blocked through all faults,
 * and must be woken once the cluster has recovered.
 */
@NullMarked
final class WakeWorkload implements Workload {
  private static final long MAX_BLOCKED_MILLIS = 1_000;

  /** More than a command has requests under way. */
  static final int MANY_KEYS = 70;

  private final Simulation simulation;
  private final List<String> streams;
  private int rounds;

  /** The ID of the latest entries for the lasting reader, and of those that it has got. */
  private int addedId;

  private int readId;

  WakeWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.streams =
        IntStream.range(0, simulation.random.nextInt(4) == 0 ? MANY_KEYS : 3)
            .mapToObj(i -> simulation.setup.key("wake", "stream" + i))
            .toList();
    simulation.clients.add(
        2, (writer, done) -> new WakeRound(writer, "wake" + rounds++, done).start());
    simulation.clients.addWorkers(1, this::read);
  }

  static long maxBlockedMillis(Simulation site) {
    return MAX_BLOCKED_MILLIS + site.distances.allowanceMillis();
  }

  private void read(Connection connection, Runnable done) {
    Call read =
        new Call(
            "XREAD", "BLOCK", 0, "STREAMS", streams, Collections.nCopies(streams.size(), readId));
    connection.send(
        read,
        () -> {
          if (read.isAcknowledged()) {
            readId++;
            if (!read.texts().containsAll(filledStreams())) {
              throw new AssertionError("a reader has got half of a transaction: " + read);
            }
          }
          done.run();
        });
  }

  private List<String> filledStreams() {
    return List.of(streams.get(1), streams.get(streams.size() - 1));
  }

  @Override
  public void checkRecovered() {
    addedId++;
    Call added =
        simulation.query(
            Call.transaction(
                filledStreams().stream()
                    .map(key -> new Call("XADD", key, addedId, "f", "v"))
                    .toList()));
    if (!simulation.time.runUntil(() -> readId == addedId, maxBlockedMillis(simulation))) {
      throw new AssertionError("the reader of " + streams + " stays blocked after " + added);
    }
  }

  @Override
  public void check() {
    checkRecovered();
  }
}
