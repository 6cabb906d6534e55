package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.eviction.EvictionMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;

/** A cache keyspace in a simulation, with a client at each node. */
final class CacheFixture {
  static final String PREFIX = "cache:";

  /** The size at the fullest node in each millisecond, once the cache has been full. */
  final LongSummaryStatistics sizes = new LongSummaryStatistics();

  private final Simulation simulation;
  private final List<Connection> clients = new ArrayList<>();
  private int pipelines;

  CacheFixture(Simulation simulation, long limitBytes) {
    this.simulation = simulation;
    simulation.await(
        "limit",
        () ->
            simulation
                .query(
                    List.of(
                        new Call("RING", "KEYSPACE", "SET", PREFIX, "MAX-SIZE", limitBytes)
                            .orError("ERR")))
                .isAcknowledged());
    simulation.time.advanceMillis(2_000);
  }

  /** Runs a pipeline at the next node, and then lets a tick of the evictor pass. */
  List<Call> run(List<Call> calls) {
    if (clients.isEmpty()) {
      simulation.nodes.forEach(node -> clients.add(new Connection(simulation, node)));
    }
    boolean[] isDone = {calls.isEmpty()};
    if (!calls.isEmpty()) {
      clients.get(pipelines++ % clients.size()).send(calls, () -> isDone[0] = true);
    }
    for (int millis = 0; !isDone[0] || millis < 10; millis++) {
      assertTrue(millis < 10_000, "no reply");
      simulation.time.advanceMillis(1);
      if (evicted() > 0) {
        sizes.accept(simulation.nodes.stream().mapToLong(CacheFixture::size).max().orElseThrow());
      }
    }
    calls.forEach(call -> assertTrue(call.isAcknowledged(), call::toString));
    return calls;
  }

  static long size(SimulatedNode node) {
    return node.gauge(EvictionMetrics.name(PREFIX, "size"));
  }

  long evicted() {
    return simulation.nodes.stream().mapToLong(node -> node.count(EvictionMetrics.EVICTED)).sum();
  }

  static List<String> keys(String name, int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> PREFIX + name + i).toList();
  }

  void set(List<String> keys, int bytes) {
    run(keys.stream().map(key -> new Call("SET", key, "v".repeat(bytes))).toList());
  }

  /** Reads the keys, and returns those that are missing. */
  List<String> read(List<String> keys) {
    return run(keys.stream().map(key -> new Call("GET", key)).toList()).stream()
        .filter(call -> call.texts().isEmpty())
        .map(call -> call.words.get(1))
        .toList();
  }
}
