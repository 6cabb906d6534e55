package io.cartwheel.resp.simulate;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Transactions and scripts append a unique id to several lists , and transactions read all the
 * lists. Each id must be in all its lists once or in none, and in an order that real time allows.
 */
final class AppendWorkload implements Workload {

  private static final String SCRIPT =
      "for _, key in ipairs(KEYS) do redis.call('%s', key, ARGV[1]) end return 1";

  /** Longer than any value that a script gets unasked. */
  private static final String BLANK = " ".repeat(500);

  private final Simulation simulation;
  private final boolean usesStrings;
  private final List<String> keys;
  private final List<Append> appends = new ArrayList<>();
  private final List<Call> reads = new ArrayList<>();

  /**
   * @param id its index in {@link #appends}
   * @param call the EXEC or EVAL
   */
  private record Append(int id, List<String> lists, Call call) {}

  AppendWorkload(Simulation simulation) {
    this(simulation, false);
  }

  /**
   * The lists are long strings of ids. Concurrent strings do not merge, so the run must keep
   * transactions isolated.
   */
  static AppendWorkload ofStrings(Simulation simulation) {
    return new AppendWorkload(simulation, true);
  }

  private AppendWorkload(Simulation simulation, boolean usesStrings) {
    this.simulation = simulation;
    this.usesStrings = usesStrings;
    this.keys =
        Stream.of("a", "b", "c", "d").map(name -> simulation.setup.key("log", name)).toList();
    if (usesStrings) {
      keys.forEach(key -> simulation.query("SET", key, BLANK));
    }
    simulation.clients.add(3, this::append);
    simulation.clients.add(1, this::read);
  }

  private void append(Connection connection, Runnable done) {
    int id = appends.size();
    String command = usesStrings ? "APPEND" : "RPUSH";
    String item = usesStrings ? id + " " : Integer.toString(id);
    List<String> lists = simulation.some(simulation.random.nextInt(2, 4), keys);
    List<Call> calls =
        simulation.random.nextBoolean()
            ? List.of(new Call("EVAL", SCRIPT.formatted(command), lists.size(), lists, item))
            : Call.transaction(lists.stream().map(list -> new Call(command, list, item)).toList());
    appends.add(new Append(id, lists, Call.last(calls)));
    connection.send(calls, done);
  }

  private void read(Connection connection, Runnable done) {
    List<Call> calls = Call.transaction(keys.stream().map(this::readOf).toList());
    reads.add(Call.last(calls));
    connection.send(calls, done);
  }

  private Call readOf(String list) {
    return usesStrings ? new Call("GET", list) : new Call("LRANGE", list, 0, -1);
  }

  @Override
  public void check() {
    int before = reads.size();
    read(Objects.requireNonNull(simulation.connect()), () -> {});
    Call last = reads.get(before);
    simulation.await("last read of the lists", last::isAcknowledged);
    reads.stream().filter(Call::isAcknowledged).forEach(this::checkAtomicity);
    List<List<Append>> lists = listsOf(last);
    lists.forEach(this::checkRealTimeOrder);
    for (List<Append> one : lists) {
      lists.forEach(other -> checkSameOrder(one, other));
    }
  }

  private List<List<Append>> listsOf(Call read) {
    return read.items().stream()
        .map(list -> idsIn(list).map(id -> appends.get(Integer.parseInt(id))).toList())
        .toList();
  }

  private static Stream<String> idsIn(Reply list) {
    return Call.texts(list).stream()
        .flatMap(text -> Stream.of(text.split(" ")))
        .filter(id -> !id.isEmpty());
  }

  private void checkAtomicity(Call read) {
    Map<Integer, List<String>> found = new HashMap<>();
    List<List<Append>> lists = listsOf(read);
    for (int i = 0; i < keys.size(); i++) {
      for (Append append : lists.get(i)) {
        found.computeIfAbsent(append.id, id -> new ArrayList<>()).add(keys.get(i));
      }
    }
    for (Append append : appends) {
      List<String> in = found.getOrDefault(append.id, List.of());
      String anomaly = anomaly(append, in, read);
      if (anomaly != null) {
        throw new AssertionError(anomaly + ": " + append + " is in " + in + " for " + read);
      }
    }
  }

  private @Nullable String anomaly(Append append, List<String> in, Call read) {
    if (!in.isEmpty() && append.call.isRefused()) {
      return "a refused append has taken effect";
    } else if (!append.lists.containsAll(in) || Set.copyOf(in).size() < in.size()) {
      return "an id is duplicated";
    } else if (in.size() == append.lists.size()) {
      return null;
    } else if (append.call.precedes(read)) {
      return simulation.excuses(read, simulation.ofTransactions(Excuse.FALLBACKS))
          ? null
          : "an acknowledged id is missing";
    }
    boolean mayBePartial = append.call.isUnknown() || simulation.setup.losesContact();
    return in.isEmpty()
            || (mayBePartial
                && simulation.excuses(read, simulation.ofTransactions(Excuse.PARTIAL_RESULT)))
            || simulation.excuses(read, simulation.ofTransactions(Excuse.FALLBACKS))
        ? null
        : "an append is visible in part";
  }

  private void checkRealTimeOrder(List<Append> list) {
    for (int i = 0; i < list.size(); i++) {
      Append earlier = list.get(i);
      for (Append later : list.subList(i + 1, list.size())) {
        if (later.call.precedes(earlier.call)
            && !simulation.excusesAny(
                List.of(earlier.call, later.call), simulation.ofTransactions(Excuse.FALLBACKS))) {
          throw new AssertionError(later + " was acknowledged first, but is behind " + earlier);
        }
      }
    }
  }

  /** The appends run one by one, so all lists show them in the same order. */
  private void checkSameOrder(List<Append> one, List<Append> other) {
    List<Append> inOne = acknowledgedInBoth(one, other);
    List<Append> inOther = acknowledgedInBoth(other, one);
    Excuse[] excuses = simulation.ofTransactions(Excuse.TWO_COORDINATORS, Excuse.FALLBACKS);
    int[] places = inOne.stream().mapToInt(inOther::indexOf).toArray();
    for (int i = 0; i < places.length; i++) {
      for (int j = i + 1; j < places.length; j++) {
        if (places[i] > places[j]
            && !simulation.excusesAny(List.of(inOne.get(i).call, inOne.get(j).call), excuses)) {
          throw new AssertionError(
              "two lists disagree on the order of " + inOne.get(i) + " and " + inOne.get(j));
        }
      }
    }
  }

  private static List<Append> acknowledgedInBoth(List<Append> list, List<Append> other) {
    Set<Append> members = new HashSet<>(other);
    return list.stream()
        .filter(append -> append.call.isAcknowledged() && members.contains(append))
        .toList();
  }
}
