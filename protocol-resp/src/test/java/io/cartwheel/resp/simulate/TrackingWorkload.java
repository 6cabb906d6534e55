package io.cartwheel.resp.simulate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Clients with CLIENT TRACKING keep each reply until its key is invalidated, while others write.
 * Once the replicas are equal, no outdated reply may stay in a cache.
 */
final class TrackingWorkload implements Workload {
  private static final int KEYS_PER_TYPE = 6;
  private static final int TTL_MILLIS = 3_000;
  private static final String SCRIPT = "return redis.call('GET', KEYS[1])";

  /** So many in one slot that their owners begin a sweep. */
  private static final List<String> ABSENT =
      IntStream.range(0, 260).mapToObj(i -> "{untouched}" + i).toList();

  private final Simulation simulation;

  /** For each connection, the latest acknowledged read of each key. */
  private final Map<Connection, Map<String, Call>> caches = new LinkedHashMap<>();

  private int writes;

  TrackingWorkload(Simulation simulation) {
    this.simulation = simulation;
    for (Simulation site : simulation.writableSites()) {
      site.clients.add(3, this::read);
      site.clients.add(2, this::write);
    }
  }

  private void read(Connection connection, Runnable done) {
    Map<String, Call> cache = caches.get(connection);
    if (cache == null) {
      beginTracking(connection, done);
    } else if (simulation.random.nextInt(100) == 0) {
      connection.send(new Call("EXISTS", ABSENT), done);
    } else {
      boolean isHash = simulation.random.nextBoolean();
      String key = isHash ? anyHash() : anyString();
      Call read =
          isHash
              ? new Call("HGETALL", key)
              : simulation.any(List.of(new Call("GET", key), new Call("EVAL_RO", SCRIPT, 1, key)));
      connection.send(
          read,
          () -> {
            if (read.isAcknowledged()) {
              cache.put(key, read);
            }
            done.run();
          });
    }
  }

  private void beginTracking(Connection connection, Runnable done) {
    Map<String, Call> cache = new LinkedHashMap<>();
    caches.put(connection, cache);
    connection.onInvalidation =
        keys -> cache.keySet().removeIf(key -> keys.isEmpty() || keys.contains(key));
    connection.send(new Call("CLIENT", "TRACKING", "ON"), done);
  }

  private void write(Connection connection, Runnable done) {
    String value = "v" + writes++;
    String field = "f" + simulation.random.nextInt(3);
    Call write =
        switch (simulation.random.nextInt(6)) {
          case 0 -> new Call("SET", anyString(), value);
          case 1 ->
              new Call("SET", anyString(), value, "PX", simulation.random.nextInt(1, TTL_MILLIS));
          case 2 -> new Call("DEL", simulation.any(List.of(anyString(), anyHash())));
          case 3 -> new Call("HDEL", anyHash(), field);
          default -> new Call("HSET", anyHash(), field, value);
        };
    connection.send(write, done);
  }

  private String anyString() {
    return "tracked:string:" + simulation.random.nextInt(KEYS_PER_TYPE);
  }

  private String anyHash() {
    return "tracked:hash:" + simulation.random.nextInt(KEYS_PER_TYPE);
  }

  /** Before new writes invalidate what the faults have left. */
  @Override
  public void checkRecovered() {
    checkCaches();
  }

  /** No key may expire later, while the sites' keys are compared. */
  @Override
  public void check() {
    simulation.time.advanceMillis(TTL_MILLIS);
    checkCaches();
  }

  private void checkCaches() {
    caches.keySet().removeIf(connection -> !connection.isOpen());
    caches.forEach((connection, cache) ->
        List.copyOf(cache.values()).forEach(read -> check(connection.simulation, cache, read)));
  }

  private static void check(Simulation site, Map<String, Call> cache, Call read) {
    Call fresh = site.query(read.words);
    site.count("cached replies");
    if (!sorted(fresh).equals(sorted(read))) {
      site.await("invalidation of " + read + " after " + fresh, () -> !cache.containsValue(read));
    }
  }

  private static List<String> sorted(Call read) {
    return read.texts().stream().sorted().toList();
  }
}
