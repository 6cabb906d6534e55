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

  /** The acknowledged EXEC that has overwritten each number of each key. */
  private final Map<String, Call> overwrittenBy = new HashMap<>();

  private final List<Call> execs = new ArrayList<>();

  /** Raised when the string has siblings, to go on with new keys. */
  private int generation;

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
            commit(connection, write, key + " = " + old, done);
            return;
          }
          if (read.reply instanceof Reply.Array) {
            requireExcuse("siblings: " + read);
            generation++;
          }
          connection.send(new Call("UNWATCH"), done);
        });
  }

  private void commit(Connection connection, Call write, String old, Runnable done) {
    List<Call> calls =
        Call.transaction(
            simulation.random.nextBoolean()
                ? List.of(write)
                : List.of(write, new Call("INCR", "watch:other" + simulation.random.nextInt(2))));
    Call exec = Call.last(calls);
    execs.add(exec);
    connection.send(
        calls,
        () -> {
          Call rival = exec.reply instanceof Reply.Array ? overwrittenBy.put(old, exec) : null;
          if (rival != null) {
            requireExcuse(old + " is overwritten by " + rival + " and by " + exec);
          }
          done.run();
        });
  }

  private void requireExcuse(String anomaly) {
    if (!simulation.excuses(Excuse.TWO_COORDINATORS, Excuse.FALLBACKS)
        && !(execs.stream().anyMatch(Call::isUnknown) && simulation.excuses(Excuse.IN_DOUBT))) {
      throw new AssertionError(anomaly);
    }
  }

  @Override
  public void check() {
    if (overwrittenBy.isEmpty()) {
      throw new AssertionError("none of " + execs.size() + " transactions has committed");
    }
  }
}
