package io.cartwheel.resp.simulate;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Each client pipelines numbered writes and reads on a key of its own. A read must see the write
 * before it and no later one, and a list must hold the writes in their order.
 */
final class PipelineWorkload implements Workload {
  private static final int MAX_DEPTH = 12;

  private final Simulation simulation;
  private final List<Register> registers =
      List.of(
          new Register(List.of("RPUSH", "piped:list"), List.of("LINDEX", "piped:list", "-1")),
          new Register(
              List.of(
                  "EVAL", "return redis.call('RPUSH', KEYS[1], ARGV[1])", "1", "piped:scripted"),
              List.of("LINDEX", "piped:scripted", "-1")),
          new Register(List.of("SET", "piped:string"), List.of("GET", "piped:string")),
          new Register(
              List.of("HSET", "piped:hash", "field"), List.of("HGET", "piped:hash", "field")));

  /**
   * A key, seen as a register with one writer.
   *
   * @param write a command without its last word, which is the write's index in {@code writes}
   */
  private record Register(List<String> write, List<String> read, List<Call> writes) {
    Register(List<String> write, List<String> read) {
      this(write, read, new ArrayList<>());
    }

    boolean isList() {
      return read.get(0).equals("LINDEX");
    }
  }

  PipelineWorkload(Simulation simulation) {
    this.simulation = simulation;
    for (Register register : registers) {
      simulation.clients.add(1, (connection, done) -> pipeline(register, connection, done));
    }
  }

  private void pipeline(Register register, Connection connection, Runnable done) {
    List<Call> calls = new ArrayList<>();
    List<Runnable> checks = new ArrayList<>();
    for (int left = simulation.random.nextInt(2, MAX_DEPTH); left > 0; left--) {
      int written = register.writes.size();
      if (simulation.random.nextInt(4) == 0) {
        Call read = new Call(register.read);
        calls.add(read);
        checks.add(() -> checkRead(register, read, register.writes.subList(0, written)));
      } else {
        register.writes.add(new Call(register.write, written));
        calls.add(Call.last(register.writes));
      }
    }
    connection.send(
        calls,
        () -> {
          checks.forEach(Runnable::run);
          if (calls.stream().allMatch(Call::isAcknowledged)) {
            simulation.count("whole pipelines");
          }
          done.run();
        });
  }

  /** A write in doubt may take effect at any later time, so a read may always show it. */
  private void checkRead(Register register, Call read, List<Call> earlier) {
    if (!read.isAcknowledged()) {
      return;
    }
    // Siblings follow a token.
    boolean hasSiblings = read.reply instanceof Reply.Array;
    List<Integer> seen =
        read.texts().stream().skip(hasSiblings ? 1 : 0).map(Integer::valueOf).toList();
    if (seen.stream()
        .anyMatch(write -> write >= earlier.size() || earlier.get(write).isRefused())) {
      throw new AssertionError(read + " sees a later or refused write");
    }
    if (hasSiblings
        && !simulation.excusesAny(seen.stream().map(earlier::get).toList(), Excuse.SIBLINGS)) {
      throw new AssertionError("siblings without a cause: " + read);
    }
    int latest = earlier.size() - 1;
    while (latest >= 0 && !earlier.get(latest).isAcknowledged()) {
      latest--;
    }
    boolean isCurrent =
        latest < 0
            || seen.contains(latest)
            || seen.stream().anyMatch(write -> earlier.get(write).isUnknown());
    if (isCurrent || simulation.excuses(read, Excuse.FALLBACKS)) {
      return;
    }
    // The latest push need not be the last item. checkList finds it if it is lost.
    boolean isMisplaced =
        register.isList()
            && !seen.isEmpty()
            && simulation.excuses(earlier.get(latest), Excuse.PUSH_ORDER);
    if (!isMisplaced) {
      throw new AssertionError(read + " misses " + earlier.get(latest));
    }
  }

  @Override
  public void check() {
    for (Register register : registers) {
      checkRead(register, simulation.query(register.read), register.writes);
    }
    checkList("piped:list", registers.get(0).writes);
    checkList("piped:scripted", registers.get(1).writes);
  }

  private void checkList(String key, List<Call> pushes) {
    List<Call> list =
        simulation.query("LRANGE", key, 0, -1).texts().stream()
            .map(item -> pushes.get(Integer.parseInt(item)))
            .toList();
    for (Call push : pushes) {
      int copies = Collections.frequency(list, push);
      if (copies < (push.isAcknowledged() ? 1 : 0) || copies > (push.isRefused() ? 0 : 1)) {
        throw new AssertionError("the list has " + copies + " copies of " + push);
      }
    }
    List<Call> stored = list.stream().filter(Call::isAcknowledged).toList();
    int[] numbers = stored.stream().mapToInt(pushes::indexOf).toArray();
    for (int i = 0; i < numbers.length; i++) {
      for (int j = i + 1; j < numbers.length; j++) {
        if (numbers[i] > numbers[j]
            && !simulation.excusesAny(List.of(stored.get(i), stored.get(j)), Excuse.FALLBACKS)) {
          throw new AssertionError(stored.get(i) + " has overtaken " + stored.get(j));
        }
      }
    }
  }
}
