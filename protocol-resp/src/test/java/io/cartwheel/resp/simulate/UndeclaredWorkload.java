package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Pipelines of scripts that build their key names, alone and inside MULTI. Each script takes one
 * from an account, appends its id to a journal, and draws a serial number in another database. No
 * fault excuses a script that has taken effect in part or twice. Without faults, serial numbers are
 * unique and follow the order of the pipeline.
 */
final class UndeclaredWorkload implements Workload {
  private static final int ACCOUNTS = 3;
  private static final String SCRIPT =
      """
      local account = 'account:' .. ARGV[1]
      redis.call('DECR', account)
      redis.call('RPUSH', account .. ':journal', ARGV[2])
      redis.call('SELECT', 1)
      return redis.call('INCR', 'serial')
      """;

  /** None; one slot, which tries the short path; several slots. The script uses none of them. */
  private static final List<List<String>> DECLARED =
      List.of(List.of(), List.of("account:"), List.of("account:", "not a key"));

  private final Simulation simulation;

  /** The EVAL or EXEC of each id. */
  private final List<Call> payments = new ArrayList<>();

  private final Set<Long> serials = new HashSet<>();

  UndeclaredWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(2, this::pay);
  }

  private void pay(Connection connection, Runnable done) {
    int first = payments.size();
    List<Call> calls = new ArrayList<>();
    for (int left = simulation.random.nextInt(1, 5); left > 0; left--) {
      List<String> keys = simulation.any(DECLARED);
      int account = simulation.random.nextInt(ACCOUNTS);
      List<Call> script =
          List.of(new Call("EVAL", SCRIPT, keys.size(), keys, account, payments.size()));
      calls.addAll(simulation.random.nextInt(4) == 0 ? Call.transaction(script) : script);
      payments.add(Call.last(calls));
    }
    List<Call> pipeline = List.copyOf(payments.subList(first, payments.size()));
    connection.send(
        calls,
        () -> {
          checkSerials(pipeline);
          done.run();
        });
  }

  private void checkSerials(List<Call> pipeline) {
    long previous = 0;
    for (Call payment : pipeline) {
      if (payment.healthy && payment.isAcknowledged()) {
        long serial = number(payment);
        if (serial <= previous || !serials.add(serial)) {
          throw new AssertionError("a serial number is repeated or out of order: " + pipeline);
        }
        previous = serial;
      }
    }
  }

  @Override
  public void check() {
    List<String> journal = new ArrayList<>();
    for (int account = 0; account < ACCOUNTS; account++) {
      List<String> ids =
          simulation.query("LRANGE", "account:" + account + ":journal", 0, -1).texts();
      long balance = number(simulation.query("INCRBY", "account:" + account, 0));
      if (balance != -ids.size()) {
        throw new AssertionError("account " + account + " has " + balance + " after " + ids);
      }
      journal.addAll(ids);
    }
    long serial =
        number(
            simulation.query(
                "EVAL", "redis.call('SELECT', 1) return redis.call('INCRBY', 'serial', 0)", 0));
    if (serial != journal.size()) {
      throw new AssertionError(serial + " serial numbers for " + journal.size() + " payments");
    }
    for (int id = 0; id < payments.size(); id++) {
      Call payment = payments.get(id);
      int times = Collections.frequency(journal, Integer.toString(id));
      if (times > (payment.isRefused() ? 0 : 1) || (times == 0 && payment.isAcknowledged())) {
        throw new AssertionError(
            "id " + id + " is " + times + " times in the journals: " + payment);
      }
    }
  }

  private static long number(Call call) {
    return Long.parseLong(call.texts().get(0));
  }
}
