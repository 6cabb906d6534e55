package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Keyspace;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Judges a run with transactions. Each write appends its number to logs that it has read, so every
 * read tells exactly which writes came before it (as in Kingsbury and Alvaro, "Elle", 2020).
 *
 * <p>Under any faults a transaction is in all its logs or in none, and no acknowledged number or
 * job is missing. While at most one node is faulty, the dependencies between transactions and reads
 * have no cycle, real-time order included. Stalls do not count as faults. Without faults, and for
 * the transactional keys of a run with long stalls or gateways, that holds for plain writes too.
 * With gateways it holds under any faults, unless several machines lose unsynced writes.
 */
final class TransactionOracle {
  final List<LoggedRequest> requests = new ArrayList<>();
  private final Plan plan;
  private final Oracle oracle;

  TransactionOracle(Plan plan, Oracle oracle) {
    this.plan = plan;
    this.oracle = oracle;
  }

  boolean isIsolated() {
    return hasOneVictim() || isStrictlySerializable();
  }

  private boolean hasOneVictim() {
    return plan.victim() != TransactionPlans.ANY_NODE;
  }

  /**
   * The transactional keys of a run with gateways can lose only what several machines had not
   * synced.
   */
  private boolean isStrictlySerializable() {
    return plan.gateways() > 0
        && (plan.keyspaces().all().get(0).fsync() == Keyspace.Fsync.ALWAYS
            || Stream.of(Fault.CRASH, Fault.CRASH_MANY, Fault.CRASH_ALL).noneMatch(plan::has));
  }

  void onFailed(LoggedRequest request, Failure failure) {
    if (failure instanceof Failure.Defect || plan.isUntroubled()) {
      throw new Violation(request + " ends with " + failure);
    }
    if (hasOneVictim()
        && request.isTransaction
        && request.node != plan.victim()
        && !plan.has(Fault.MOVED)
        && !plan.has(Fault.LONG_STALLS)) {
      throw new Violation(
          request + " ends with " + failure + ", though only another node has failed");
    }
  }

  /**
   * @param logs what each holds in the end
   * @param jobs all that are in the queues in the end
   */
  void judge(Map<String, BitSet> logs, List<Integer> jobs) {
    List<LoggedRequest> effective = new ArrayList<>();
    for (LoggedRequest request : requests) {
      long in =
          request.appends
              ? request.logs.stream().filter(log -> logs.get(log).get(request.number)).count()
              : 0;
      boolean isAcknowledged = request.outcome == Request.Outcome.OK;
      if (in > 0 && request.outcome == Request.Outcome.REFUSED) {
        throw new Violation(request + " was refused, and has taken effect");
      }
      if (request.appends && in < request.logs.size() && (in > 0 || isAcknowledged)) {
        excuseLoss(
            request,
            request.logs,
            request + ", " + request.outcome + ", is in " + in + " of its logs");
      }
      if (request.addsJob && (in > 0 || isAcknowledged) && !jobs.contains(request.number)) {
        excuseLoss(request, TransactionWorkload.QUEUES, "the job of " + request + " is lost");
      }
      if (in > 0 || isAcknowledged) {
        effective.add(request);
      }
    }
    effective.forEach(request -> checkSawOnlyCommitted(request, logs));
    if (isIsolated()) {
      checkNoCycle(effective);
      if (new TreeSet<>(jobs).size() < jobs.size()) {
        throw new Violation("a job is there twice: " + jobs);
      }
    }
  }

  private void excuseLoss(LoggedRequest writer, List<String> keys, String what) {
    if (isIsolated() || !oracle.mayHaveLost(keys, writer.begunNanos)) {
      throw new Violation(what);
    }
  }

  private void checkSawOnlyCommitted(LoggedRequest reader, Map<String, BitSet> logs) {
    reader.seen.forEach((log, seen) ->
        seen.stream()
            .filter(number -> requests.get(number).isTransaction && !logs.get(log).get(number))
            .forEach(number ->
                excuseLoss(
                    requests.get(number),
                    List.of(log),
                    reader
                        + " has seen "
                        + requests.get(number)
                        + ", which is not in "
                        + log
                        + " in the end")));
  }

  private void checkNoCycle(List<LoggedRequest> effective) {
    BitSet[] before = new BitSet[requests.size()];
    effective.forEach(request -> before[request.number] = new BitSet());
    for (LoggedRequest one : effective) {
      for (LoggedRequest other : effective) {
        if (other.outcome == Request.Outcome.OK && other.endedNanos < one.begunNanos) {
          before[one.number].set(other.number);
        }
        if (one != other && other.appends) {
          addDependencies(one, other, before);
        }
      }
    }
    BitSet done = new BitSet();
    effective.forEach(request -> visit(request.number, before, done, new ArrayList<>()));
  }

  /** A reader comes after a write that it has seen, and before one that it has not. */
  private void addDependencies(LoggedRequest reader, LoggedRequest writer, BitSet[] before) {
    // While a key has two coordinators, a plain write can be concurrent with any other.
    boolean isOrdered =
        writer.isTransaction
            || plan.isUntroubled()
            || plan.has(Fault.LONG_STALLS)
            || plan.gateways() > 0;
    for (String log : writer.logs) {
      BitSet seen = reader.seen.get(log);
      if (seen == null || (!reader.isTransaction && reader.outcome != Request.Outcome.OK)) {
        continue;
      }
      if (isOrdered) {
        boolean hasSeen = seen.get(writer.number);
        before[hasSeen ? reader.number : writer.number].set(
            hasSeen ? writer.number : reader.number);
      } else if (reader.isTransaction
          && writer.outcome == Request.Outcome.OK
          && writer.endedNanos < reader.begunNanos
          && !seen.get(writer.number)
          && !(plan.stalls() && writer.owners < 2 && oracle.excuses().excuse(Excuse.FALLBACKS))) {
        throw new Violation(reader + " has missed the earlier " + writer);
      }
    }
  }

  private void visit(int number, BitSet[] before, BitSet done, List<Integer> path) {
    if (path.contains(number)) {
      throw new Violation(
          "each comes after the next: "
              + shortestCycle(path.subList(path.indexOf(number), path.size()), before));
    }
    if (!done.get(number)) {
      path.add(number);
      before[number].stream().forEach(earlier -> visit(earlier, before, done, path));
      path.removeLast();
      done.set(number);
    }
  }

  /** The cycle without the requests that a single dependency bridges. */
  private List<LoggedRequest> shortestCycle(List<Integer> cycle, BitSet[] before) {
    for (int span = 1; span < cycle.size() - 1; span++) {
      for (int from = 0; from < cycle.size(); from++) {
        List<Integer> turned = new ArrayList<>(cycle);
        Collections.rotate(turned, -from);
        if (before[turned.get(span)].get(turned.get(0))) {
          return shortestCycle(turned.subList(0, span + 1), before);
        }
      }
    }
    return cycle.stream().map(requests::get).toList();
  }
}
