package io.cartwheel.resp.simulate;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Clients add unique elements with HSET, SADD and ZADD. These writes are retried, so the death of
 * one node must fail none of them at the others. No acknowledged element may be missing.
 */
final class OverwriteWorkload implements Workload {
  private static final int KEYS_PER_TYPE = 2;

  private final Simulation simulation;
  private final List<Target> targets = new ArrayList<>();
  private int elements;

  /**
   * @param add the command that adds an element
   * @param list the command that lists the elements
   * @param adds by element
   */
  private record Target(Function<String, Call> add, List<String> list, Map<String, Call> adds) {
    Target(Function<String, Call> add, String... list) {
      this(add, List.of(list), new TreeMap<>());
    }
  }

  OverwriteWorkload(Simulation simulation) {
    this.simulation = simulation;
    for (int i = 0; i < KEYS_PER_TYPE; i++) {
      String hash = "hash:" + i;
      String set = "set:" + i;
      String sortedSet = "zset:" + i;
      targets.add(new Target(field -> new Call("HSET", hash, field, 1), "HKEYS", hash));
      targets.add(new Target(member -> new Call("SADD", set, member), "SMEMBERS", set));
      targets.add(
          new Target(
              member -> new Call("ZADD", sortedSet, 1, member), "ZRANGE", sortedSet, "0", "-1"));
    }
    simulation.writableSites().forEach(site -> site.clients.add(4, this::add));
  }

  private void add(Connection connection, Runnable done) {
    Target target = simulation.any(targets);
    String element = "e" + elements++;
    Call add = target.add.apply(element);
    target.adds.put(element, add);
    connection.send(add, done);
  }

  @Override
  public void check() {
    for (Target target : targets) {
      Set<String> stored = Set.copyOf(simulation.query(target.list).texts());
      target.adds.forEach((element, add) -> {
        if (stored.contains(element) ? add.isRefused() : add.isAcknowledged()) {
          throw new AssertionError(target.list + " contradicts " + add);
        }
        if (add.reply instanceof Reply.Error && !simulation.setup.losesContact()) {
          throw new AssertionError("failed though only one node was down: " + add);
        }
      });
    }
  }
}
