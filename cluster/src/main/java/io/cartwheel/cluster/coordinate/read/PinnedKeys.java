package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.LocalElements;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The keys of a {@link CollectionOperation}, held open until it ends. On the shard's loop only. */
public final class PinnedKeys {
  private final List<KeyReplicas> replicas;
  private final LocalElements.Held[] keys;
  private List<LocalElements.ArrivalWatch> watches = List.of();
  private boolean hasFetched;
  private int fetching;
  private boolean isReleased;

  public PinnedKeys(LocalElements elements, List<KeyReplicas> replicas) {
    this.replicas = replicas;
    this.keys = new LocalElements.Held[replicas.size()];
    Arrays.setAll(keys, k -> elements.hold(Key.of(replicas.get(k).entry())));
  }

  public List<KeyReplicas> replicas() {
    return replicas;
  }

  public LocalElements.Held get(int key) {
    return keys[key];
  }

  /** Runs a task, later, when the disk has delivered all that the keys have missed. */
  void whenFetched(Runnable task) {
    hasFetched = true;
    fetching = keys.length;
    for (LocalElements.Held key : keys) {
      key.whenResident(() -> {
        if (--fetching == 0) {
          task.run();
        }
      });
    }
  }

  boolean any(Predicate<LocalElements.Held> test) {
    return Arrays.stream(keys).anyMatch(test);
  }

  long arrivals() {
    return sum(LocalElements.Held::arrivals);
  }

  long departures() {
    return sum(LocalElements.Held::departures);
  }

  private long sum(ToLongFunction<LocalElements.Held> count) {
    long sum = 0;
    for (LocalElements.Held key : keys) {
      sum += count.applyAsLong(key);
    }
    return sum;
  }

  /** Begins to note what {@link #takeOldestArrival} tells. */
  void watchArrivals() {
    watches = Arrays.stream(keys).map(LocalElements.Held::watchArrivals).toList();
  }

  /** As {@link LocalElements.ArrivalWatch#takeOldest}, over all keys. */
  long takeOldestArrival() {
    long time = Long.MAX_VALUE;
    for (LocalElements.ArrivalWatch watch : watches) {
      time = Math.min(time, watch.takeOldest());
    }
    return time;
  }

  boolean isReleased() {
    return isReleased;
  }

  public void release() {
    isReleased = true;
    watches.forEach(LocalElements.ArrivalWatch::close);
    for (LocalElements.Held key : keys) {
      if (hasFetched) {
        key.ageFetched();
      }
      key.release();
    }
  }
}
