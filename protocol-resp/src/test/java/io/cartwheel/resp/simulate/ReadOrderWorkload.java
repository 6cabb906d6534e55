package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * For the higher levels. Writers count several keys up in one transaction, as strings and as the
 * lengths of lists. Readers pipeline reads of those keys, and must never get a number that is below
 * one that they have got before it.
 */
final class ReadOrderWorkload implements Workload {
  private static final List<String> COUNTERS = List.of("ordered:a", "ordered:b", "ordered:c");
  private static final List<String> LISTS = List.of("ordered:d", "ordered:e");

  private final Simulation simulation;
  private final List<List<Call>> pipelines = new ArrayList<>();

  ReadOrderWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(2, (connection, done) -> connection.send(write(), done));
    simulation.clients.add(2, (connection, done) -> read(connection, 3, done));
  }

  private static List<Call> write() {
    List<Call> commands = new ArrayList<>();
    COUNTERS.forEach(key -> commands.add(new Call("INCR", key)));
    LISTS.forEach(key -> commands.add(new Call("RPUSH", key, "x")));
    return Call.transaction(commands);
  }

  /** Several pipelines in a row, so that some of them meet a commit. */
  private void read(Connection connection, int rounds, Runnable done) {
    List<Call> reads =
        Stream.generate(this::anyRead).limit(simulation.random.nextInt(2, 7)).toList();
    pipelines.add(reads);
    connection.send(reads, rounds == 1 ? done : () -> read(connection, rounds - 1, done));
  }

  private Call anyRead() {
    return switch (simulation.random.nextInt(5)) {
      case 0, 1 -> new Call("LLEN", simulation.any(LISTS));
      case 2 -> new Call("MGET", simulation.some(2, COUNTERS));
      default -> new Call("GET", simulation.any(COUNTERS));
    };
  }

  @Override
  public void check() {
    // After a lower level, the keys need no longer agree.
    Operator.Period first = simulation.operator.periods.getFirst();
    for (List<Call> reads : pipelines) {
      long least = 0;
      for (Call read :
          reads.stream().filter(one -> one.isAcknowledged() && first.contains(one)).toList()) {
        long number = read.texts().isEmpty() ? 0 : Long.parseLong(read.texts().getFirst());
        if (number < least) {
          throw new AssertionError("a read has gone back in time: " + reads);
        }
        least = number;
      }
    }
  }
}
