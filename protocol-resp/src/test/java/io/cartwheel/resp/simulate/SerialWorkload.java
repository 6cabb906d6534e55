package io.cartwheel.resp.simulate;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Transactions across slots read some lists and append their id to some, among plain commands that
 * do either to one list. The final lists give the order of the appends, and each read tells where
 * in that order it took place, as in Elle (Kingsbury and Alvaro, 2020).
 *
 * <p>Under any faults, each id ends up in all its lists once or in none. The transactions that ran
 * while at most one node was faulty are strictly serializable, and so are plain reads of what they
 * wrote. Without faults, plain appends are isolated from them too, and nobody waits long.
 */
final class SerialWorkload implements Workload {
  private static final List<String> LISTS =
      List.of("serial:a", "serial:b", "serial:c", "serial:d", "serial:e");

  /** Far longer than all clients' transactions take one after the other. */
  private static final long MAX_WAIT_MILLIS = 500;

  private final Simulation simulation;
  private final List<Operation> operations = new ArrayList<>();

  /**
   * @param id its index in {@link #operations}
   * @param reads the lists that it reads, before it appends
   * @param call the EXEC, or the plain command
   */
  private record Operation(int id, List<String> reads, List<String> appends, Call call) {
    boolean isPlain() {
      return reads.size() + appends.size() == 1;
    }

    /** One for each read, then one for each append. */
    List<Reply> replies() {
      return isPlain() ? Collections.singletonList(call.reply) : call.items();
    }

    @Override
    public String toString() {
      return "%n  %d (reads %s, appends %s, %s from %.6f to %.6f s)"
          .formatted(
              id, reads, appends, call.outcome, call.beganNanos / 1e9, call.endedNanos / 1e9);
    }
  }

  SerialWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(3, this::transact);
    simulation.clients.add(2, this::sendPlain);
  }

  /** Two or three lists, of which each is read, appended to, or both. */
  private void transact(Connection connection, Runnable done) {
    List<String> lists = simulation.some(simulation.random.nextInt(2, 4), LISTS);
    int readUntil = simulation.random.nextInt(lists.size() + 1);
    int appendFrom = simulation.random.nextInt(readUntil + 1);
    send(connection, lists.subList(0, readUntil), lists.subList(appendFrom, lists.size()), done);
  }

  private void sendPlain(Connection connection, Runnable done) {
    List<String> list = simulation.some(1, LISTS);
    boolean reads = simulation.random.nextInt(3) > 0;
    send(connection, reads ? list : List.of(), reads ? List.of() : list, done);
  }

  private void send(
      Connection connection, List<String> reads, List<String> appends, Runnable done) {
    int id = operations.size();
    List<Call> commands = new ArrayList<>();
    reads.forEach(list -> commands.add(new Call("LRANGE", list, 0, -1)));
    appends.forEach(list -> commands.add(new Call("RPUSH", list, id)));
    List<Call> calls = commands.size() == 1 ? commands : Call.transaction(commands);
    operations.add(new Operation(id, reads, appends, Call.last(calls)));
    connection.send(calls, done);
  }

  @Override
  public void check() {
    Map<String, List<Operation>> lists = new LinkedHashMap<>();
    for (String list : LISTS) {
      lists.put(list, appendsIn(simulation.query("LRANGE", list, 0, -1).reply));
    }
    for (Operation operation : operations) {
      checkAtomicity(operation, lists);
      if (simulation.setup.faults().isEmpty()) {
        checkUndisturbed(operation, lists);
      }
    }
    checkIsolation(lists);
  }

  /**
   * Plain appends are left out: a fault can make them concurrent, unless the keys have a higher
   * level.
   */
  private void checkIsolation(Map<String, List<Operation>> lists) {
    Set<Operation> judged = new LinkedHashSet<>(operations);
    judged.removeIf(
        one -> one.isPlain() && !one.appends.isEmpty() && !simulation.isTransactional());
    if (isolationAnomaly(lists, judged).isEmpty()) {
      return;
    }
    judged.removeIf(one -> simulation.excuses(one.call, Excuse.SEVERAL_FAULTS));
    String anomaly = isolationAnomaly(lists, judged);
    if (!anomaly.isEmpty()) {
      throw new AssertionError(anomaly);
    }
  }

  private List<Operation> appendsIn(Reply list) {
    return Call.texts(list).stream().map(id -> operations.get(Integer.parseInt(id))).toList();
  }

  private static void checkAtomicity(Operation operation, Map<String, List<Operation>> lists) {
    List<String> in = new ArrayList<>();
    lists.forEach(
        (name, list) -> list.stream().filter(one -> one == operation).forEach(one -> in.add(name)));
    boolean isWhole = in.equals(operation.appends.stream().sorted().toList());
    if (!(isWhole && !operation.call.isRefused())
        && !(in.isEmpty() && !operation.call.isAcknowledged())) {
      throw new AssertionError(operation + " ends up in " + in);
    }
  }

  /** Each read is a prefix of the final list, and each append has answered its place in it. */
  private void checkUndisturbed(Operation operation, Map<String, List<Operation>> lists) {
    long waitedNanos = operation.call.endedNanos - operation.call.beganNanos;
    long limitMillis = MAX_WAIT_MILLIS + simulation.distances.allowanceMillis();
    if (TimeUnit.NANOSECONDS.toMillis(waitedNanos) > limitMillis) {
      throw new AssertionError(operation + " has starved");
    }
    List<Reply> replies = operation.replies();
    for (int i = 0; i < operation.reads.size(); i++) {
      if (!startsWith(lists.get(operation.reads.get(i)), appendsIn(replies.get(i)))) {
        throw new AssertionError(operation + " has read " + Call.texts(replies.get(i)));
      }
    }
    for (int i = 0; i < operation.appends.size(); i++) {
      int length = lists.get(operation.appends.get(i)).indexOf(operation) + 1;
      if (!Reply.integer(length).equals(replies.get(operation.reads.size() + i))) {
        throw new AssertionError(operation + " is item " + length + ", but got " + replies);
      }
    }
  }

  /** Of the history that has only the judged operations; empty if there is none. */
  private String isolationAnomaly(Map<String, List<Operation>> finalLists, Set<Operation> judged) {
    DependencyGraph<Operation> graph = new DependencyGraph<>();
    Map<String, List<Operation>> lists = new LinkedHashMap<>();
    finalLists.forEach((name, list) -> lists.put(name, only(judged, list)));
    lists.forEach((name, list) -> {
      for (int i = 1; i < list.size(); i++) {
        graph.add(list.get(i - 1), "is in " + name + " before", list.get(i));
      }
    });

    for (Operation operation : judged) {
      for (int i = 0; operation.call.isAcknowledged() && i < operation.reads.size(); i++) {
        String name = operation.reads.get(i);
        List<Operation> list = lists.get(name);
        List<Operation> seen = only(judged, appendsIn(operation.replies().get(i)));
        if (!startsWith(list, seen)) {
          return operation + " has read " + ids(seen) + " in " + name + ", finally " + ids(list);
        }
        if (!seen.isEmpty()) {
          graph.add(seen.get(seen.size() - 1), "is seen in " + name + " by", operation);
        }
        if (seen.size() < list.size()) {
          graph.add(operation, "misses in " + name, list.get(seen.size()));
        }
      }
      for (Operation later : judged) {
        if (operation.call.precedes(later.call)) {
          graph.add(operation, "ends before the start of", later);
        }
      }
    }
    List<String> cycle = graph.shortestCycle();
    return cycle.isEmpty() ? "" : "a cycle of dependencies:" + String.join("", cycle);
  }

  private static List<Operation> only(Set<Operation> judged, List<Operation> list) {
    return list.stream().filter(judged::contains).toList();
  }

  private static List<Integer> ids(List<Operation> list) {
    return list.stream().map(Operation::id).toList();
  }

  private static boolean startsWith(List<Operation> list, List<Operation> prefix) {
    return prefix.size() <= list.size() && list.subList(0, prefix.size()).equals(prefix);
  }
}
