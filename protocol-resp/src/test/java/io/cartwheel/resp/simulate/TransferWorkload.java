package io.cartwheel.resp.simulate;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients move money between the accounts of a bank, by reading and overwriting balances under
 * WATCH or in a script. No two transfers may overwrite the same version, and the total must stay
 * the same unless siblings show a conflict.
 *
 * <p>An account holds {@code balance:version}, and starts missing, with a balance of 0. When a bank
 * has siblings, the clients go on with a new one.
 */
final class TransferWorkload implements Workload {
  private static final String INITIAL = "0:0";
  private static final String SCRIPT =
      """
      local old = {redis.call('GET', KEYS[1]) or '0:0', redis.call('GET', KEYS[2]) or '0:0'}
      for i, sign in ipairs({-1, 1}) do
        redis.call('SET', KEYS[i], (old[i]:match('[^:]+') + sign * ARGV[1]) .. ':' .. ARGV[2])
      end
      return old\
      """;

  /** Reads the declared keys, or else the undeclared ones, one after the other. */
  private static final String AUDIT =
      """
      local all = {}
      for i, key in ipairs(#KEYS > 0 and KEYS or ARGV) do all[i] = redis.call('GET', key) or '0:0' end
      return all\
      """;

  private final Simulation simulation;
  private final List<Bank> banks = new ArrayList<>();
  private int versions;

  private static final class Bank {
    final List<String> accounts;

    /** The EXEC or EVAL of each transfer. */
    final List<Call> transfers = new ArrayList<>();

    final List<Call> audits = new ArrayList<>();

    /** The acknowledged transfer that has overwritten each version of each account. */
    final Map<String, Call> overwrittenBy = new HashMap<>();

    boolean hasSiblings;

    Bank(Setup setup, int number) {
      accounts =
          Stream.of("a", "b", "c", "d").map(name -> setup.key("bank" + number, name)).toList();
    }

    List<Call> transfersInDoubt() {
      return transfers.stream().filter(Call::isUnknown).toList();
    }
  }

  TransferWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(2, this::transferWatched);
    simulation.clients.add(1, this::transferScripted);
    simulation.clients.add(1, this::audit);
  }

  /** With audits by MGET and by scripts too, for keys that stay transactional. */
  static TransferWorkload withAllAudits(Simulation simulation) {
    TransferWorkload workload = new TransferWorkload(simulation);
    workload.addAuditor(accounts -> new Call("MGET", accounts));
    workload.addAuditor(accounts -> new Call("EVAL", AUDIT, accounts.size(), accounts));
    workload.addAuditor(accounts -> new Call("EVAL_RO", AUDIT, 0, accounts));
    return workload;
  }

  private void addAuditor(Function<List<String>, Call> auditOf) {
    simulation.clients.add(
        1,
        (connection, done) -> {
          Bank bank = bank();
          Call audit = auditOf.apply(bank.accounts);
          bank.audits.add(audit);
          connection.send(audit, done);
        });
  }

  private Bank bank() {
    if (banks.isEmpty() || banks.get(banks.size() - 1).hasSiblings) {
      banks.add(new Bank(simulation.setup, banks.size()));
    }
    return banks.get(banks.size() - 1);
  }

  private void transferWatched(Connection connection, Runnable done) {
    Bank bank = bank();
    List<String> accounts = simulation.some(2, bank.accounts);
    Call from = new Call("GET", accounts.get(0));
    Call to = new Call("GET", accounts.get(1));
    // The reply to WATCH is ignored: EXEC must do nothing after one that failed.
    connection.send(
        List.of(new Call("WATCH", accounts), from, to),
        () -> {
          bank.hasSiblings |= isConflict(from.reply) || isConflict(to.reply);
          if (from.isAcknowledged() && to.isAcknowledged() && !bank.hasSiblings) {
            commit(
                connection, bank, accounts, List.of(valueOf(from.reply), valueOf(to.reply)), done);
          } else {
            connection.send(new Call("UNWATCH"), done);
          }
        });
  }

  private void commit(
      Connection connection, Bank bank, List<String> accounts, List<String> old, Runnable done) {
    int amount = simulation.random.nextInt(1, 1_000);
    int version = ++versions;
    List<Call> calls =
        Call.transaction(
            List.of(
                new Call("SET", accounts.get(0), (balanceOf(old.get(0)) - amount) + ":" + version),
                new Call(
                    "SET", accounts.get(1), (balanceOf(old.get(1)) + amount) + ":" + version)));
    Call exec = Call.last(calls);
    bank.transfers.add(exec);
    connection.send(
        calls,
        () -> {
          if (exec.reply instanceof Reply.Array) {
            onCommitted(bank, accounts, old, exec);
          }
          done.run();
        });
  }

  private void transferScripted(Connection connection, Runnable done) {
    Bank bank = bank();
    List<String> accounts = simulation.some(2, bank.accounts);
    Call eval =
        new Call("EVAL", SCRIPT, 2, accounts, simulation.random.nextInt(1, 1_000), ++versions);
    bank.transfers.add(eval);
    connection.send(
        eval,
        () -> {
          if (eval.isAcknowledged()) {
            onCommitted(bank, accounts, eval.texts(), eval);
          } else {
            bank.hasSiblings |= isConflict(eval.reply);
          }
          done.run();
        });
  }

  private void onCommitted(Bank bank, List<String> accounts, List<String> old, Call transfer) {
    for (int i = 0; i < accounts.size(); i++) {
      String version = accounts.get(i) + " = " + old.get(i);
      Call rival = bank.overwrittenBy.put(version, transfer);
      if (rival != null
          && !simulation.excusesAny(
              List.of(rival, transfer),
              simulation.ofTransactions(Excuse.TWO_COORDINATORS, Excuse.FALLBACKS))) {
        throw new AssertionError(version + " is overwritten by " + rival + " and by " + transfer);
      }
    }
  }

  private void audit(Connection connection, Runnable done) {
    Bank bank = bank();
    List<Call> calls =
        Call.transaction(bank.accounts.stream().map(account -> new Call("GET", account)).toList());
    bank.audits.add(Call.last(calls));
    connection.send(calls, done);
  }

  @Override
  public void check() {
    for (Bank bank : banks) {
      Call last = simulation.query("MGET", bank.accounts);
      if (isUnbalanced(last)) {
        throw new AssertionError("the total has changed without siblings: " + last);
      }
      boolean hasSiblings =
          bank.hasSiblings || last.items().stream().anyMatch(TransferWorkload::isConflict);
      if (hasSiblings
          && !simulation.excusesAny(
              bank.transfers, simulation.ofTransactions(Excuse.TWO_COORDINATORS, Excuse.FALLBACKS))
          && !simulation.excusesAny(
              bank.transfersInDoubt(), simulation.ofTransactions(Excuse.IN_DOUBT))) {
        throw new AssertionError("siblings without a cause: " + last);
      }
      boolean mayBePartial = !bank.transfersInDoubt().isEmpty() || simulation.setup.losesContact();
      for (Call audit : bank.audits) {
        if (audit.isAcknowledged()
            && isUnbalanced(audit)
            && !(mayBePartial
                && simulation.excuses(audit, simulation.ofTransactions(Excuse.PARTIAL_RESULT)))
            && !simulation.excuses(audit, simulation.ofTransactions(Excuse.FALLBACKS))) {
          throw new AssertionError("a transaction sees a wrong total: " + audit);
        }
      }
    }
  }

  private static boolean isUnbalanced(Call read) {
    return read.items().stream().noneMatch(TransferWorkload::isConflict)
        && read.items().stream().mapToLong(value -> balanceOf(valueOf(value))).sum() != 0;
  }

  private static boolean isConflict(@Nullable Reply reply) {
    return reply instanceof Reply.Array
        || (reply instanceof Reply.Error error && error.text().startsWith("CONFLICT"));
  }

  private static String valueOf(@Nullable Reply reply) {
    return reply instanceof Reply.Null ? INITIAL : Call.texts(reply).get(0);
  }

  private static long balanceOf(String value) {
    return Long.parseLong(value.substring(0, value.indexOf(':')));
  }
}
