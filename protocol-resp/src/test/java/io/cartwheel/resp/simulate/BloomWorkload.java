package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Clients add unique items to Bloom filters, and every acknowledged item must be found at each
 * site. They move on to new filters regularly, so filters are also created concurrently, with
 * different sizes. The filters are small, so that they grow and their blocks are written
 * concurrently.
 *
 * <p>Every third filter is also deleted. An item must then be found if it was new, and was added
 * after all deletions had ended: the adding node may not have seen them.
 */
final class BloomWorkload implements Workload {
  private static final long GENERATION_NANOS = 1_000_000_000;
  private static final int FILTERS_AT_A_TIME = 2;
  private static final String SCRIPT = "return redis.call('BF.ADD', KEYS[1], ARGV[1])";

  private final Simulation simulation;
  private final Map<String, Filter> filters = new TreeMap<>();
  private int items;

  /**
   * @param place of the item's answer among the scalars of the call's reply
   */
  private record Add(String item, Call call, int place) {}

  private record Filter(String key, boolean isDeleted, List<Add> adds, List<Call> deletions) {}

  BloomWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.writableSites().forEach(site -> site.clients.add(4, this::operate));
  }

  private Filter filter(int slot) {
    long number = simulation.time.monotonicNanos() / GENERATION_NANOS * FILTERS_AT_A_TIME + slot;
    return filters.computeIfAbsent(
        simulation.setup.key("bloom", Long.toString(number)),
        key -> new Filter(key, number % 3 == 0, new ArrayList<>(), new ArrayList<>()));
  }

  private void operate(Connection connection, Runnable done) {
    Filter filter = filter(simulation.random.nextInt(FILTERS_AT_A_TIME));
    String key = filter.key;
    String item = "item" + items++;
    int capacity = simulation.any(List.of(3, 10, 2_000));
    int die = simulation.random.nextInt(12);
    if (die == 0) {
      connection.send(new Call("BF.RESERVE", key, 0.001, capacity).orError("ERR item"), done);
    } else if (die == 1 && filter.isDeleted) {
      filter.deletions.add(new Call("DEL", key));
      connection.send(Call.last(filter.deletions), done);
    } else if (die < 4) {
      List<Filter> both = List.of(filter(0), filter(1));
      List<Call> calls =
          Call.transaction(both.stream().map(one -> new Call("BF.ADD", one.key, item)).toList());
      both.get(0).adds.add(new Add(item, Call.last(calls), 0));
      both.get(1).adds.add(new Add(item, Call.last(calls), 1));
      connection.send(calls, done);
    } else if (die < 8) {
      Call call = new Call("BF.INSERT", key, "CAPACITY", capacity, "ITEMS", item, item + "+");
      filter.adds.addAll(List.of(new Add(item, call, 0), new Add(item + "+", call, 1)));
      connection.send(call, done);
    } else {
      Call call = die == 8 ? new Call("EVAL", SCRIPT, 1, key, item) : new Call("BF.ADD", key, item);
      filter.adds.add(new Add(item, call, 0));
      connection.send(call, done);
    }
  }

  @Override
  public void check() {
    for (Filter filter : filters.values()) {
      List<Add> kept = filter.adds.stream().filter(add -> mustBeFound(filter, add)).toList();
      simulation.count("Bloom items found", kept.size());
      if (!kept.isEmpty()) {
        simulation.sites.forEach(site -> requireFound(site, filter.key, kept));
      }
    }
  }

  private static boolean mustBeFound(Filter filter, Add add) {
    List<Call> deletions = filter.deletions.stream().filter(one -> !one.isRefused()).toList();
    return add.call.isAcknowledged()
        && (deletions.isEmpty() || add.call.texts().get(add.place).equals("1"))
        && deletions.stream().allMatch(deletion -> deletion.precedes(add.call));
  }

  private static void requireFound(Simulation site, String key, List<Add> adds) {
    List<String> found =
        site.query("BF.MEXISTS", key, adds.stream().map(Add::item).toList()).texts();
    for (int i = 0; i < adds.size(); i++) {
      if (!found.get(i).equals("1")) {
        throw new AssertionError(
            key
                + " lacks "
                + adds.get(i).item
                + " at site "
                + site.setup.site()
                + ", after "
                + adds.get(i).call);
      }
    }
  }
}
