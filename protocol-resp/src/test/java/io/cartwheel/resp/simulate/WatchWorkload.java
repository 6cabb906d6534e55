package io.cartwheel.resp.simulate;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Clients add one to a string, or to a hash field, by WATCH, a read and MULTI. Some transactions
 * stay in the key's slot and others span slots, so the write pipeline and the locks compete for one
 * key. No two may overwrite the same number.
 */
final class WatchWorkload implements Workload {
  private final Simulation simulation;

  /** The committed attempt that has last overwritten each number of each key. */
  private final Map<String, Attempt> overwrittenBy = new HashMap<>();

  private final List<Attempt> attempts = new ArrayList<>();

  /** Raised when the string has siblings, to go on with new keys. */
  private int generation;

  /** A transaction that replaces {@code old}, which it has read, by the next number. */
  private record Attempt(String key, long old, Call read, Call exec) {
    boolean isCommitted() {
      return exec.reply instanceof Reply.Array;
    }

    boolean isInDoubt() {
      return !exec.isAcknowledged() && !exec.isRefused();
    }
  }

  WatchWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(4, this::read);
  }

  private void read(Connection connection, Runnable done) {
    boolean isHash = simulation.random.nextBoolean();
    String key = (isHash ? "watch:hash" : "watch:string") + generation;
    Call read = isHash ? new Call("HGET", key, "field") : new Call("GET", key);
    connection.send(
        List.of(new Call("WATCH", key), read),
        () -> {
          if (read.reply instanceof Reply.Bulk || read.reply instanceof Reply.Null) {
            long old = read.texts().isEmpty() ? 0 : Long.parseLong(read.texts().get(0));
            Call write =
                isHash ? new Call("HSET", key, "field", old + 1) : new Call("SET", key, old + 1);
            commit(connection, read, old, write, done);
            return;
          }
          if (read.reply instanceof Reply.Array) {
            requireExcuse(writersOf(key, read.texts()), "siblings: " + read);
            generation++;
          }
          connection.send(new Call("UNWATCH"), done);
        });
  }

  private void commit(Connection connection, Call read, long old, Call write, Runnable done) {
    List<Call> calls =
        Call.transaction(
            simulation.random.nextBoolean()
                ? List.of(write)
                : List.of(write, new Call("INCR", "watch:other" + simulation.random.nextInt(2))));
    Attempt attempt = new Attempt(read.words.get(1), old, read, Call.last(calls));
    attempts.add(attempt);
    connection.send(
        calls,
        () -> {
          Attempt rival =
              attempt.isCommitted() ? overwrittenBy.put(attempt.key + " = " + old, attempt) : null;
          if (rival != null) {
            requireExcuse(List.of(rival, attempt), "a number is overwritten twice");
          }
          done.run();
        });
  }

  private List<Attempt> writersOf(String key, List<String> values) {
    return attempts.stream()
        .filter(one -> one.key.equals(key) && values.contains(Long.toString(one.old + 1)))
        .filter(one -> one.isCommitted() || one.isInDoubt())
        .toList();
  }

  /** A fault must have hit one of the attempts that conflict. */
  private void requireExcuse(List<Attempt> conflicting, String anomaly) {
    if (conflicting.stream().noneMatch(this::isExcused)) {
      throw new AssertionError(anomaly + ", by " + conflicting);
    }
  }

  private boolean isExcused(Attempt attempt) {
    return simulation.excuses(attempt.read, attempt.exec, Excuse.TWO_COORDINATORS, Excuse.FALLBACKS)
        || (attempt.isInDoubt() && simulation.excuses(attempt.exec, Excuse.IN_DOUBT));
  }

  @Override
  public void check() {
    if (overwrittenBy.isEmpty()) {
      throw new AssertionError("none of " + attempts.size() + " transactions has committed");
    }
  }
}
