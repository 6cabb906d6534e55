package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Occasion;
import io.cartwheel.cluster.collection.tree.NotAtHand;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.OwnElements;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The keys of a {@link CollectionOperation}, held open until it ends. On the shard's loop only. */
public final class HeldKeys {
  private final List<KeyReplicas> replicas;
  private final OwnElements.Held[] keys;
  private List<OwnElements.ArrivalWatch> watches = List.of();
  private boolean hasFetched;
  private int fetching;

  HeldKeys(OwnElements elements, List<KeyReplicas> replicas) {
    this.replicas = replicas;
    this.keys = new OwnElements.Held[replicas.size()];
    Arrays.setAll(keys, k -> elements.hold(Key.of(replicas.get(k).entry())));
  }

  public List<KeyReplicas> replicas() {
    return replicas;
  }

  public OwnElements.Held get(int key) {
    return keys[key];
  }

  /**
   * New drafts of all keys.
   *
   * @throws NotAtHand only after all have been tried, so that what they miss is fetched together
   */
  List<Draft> drafts(Occasion occasion) {
    List<Draft> drafts = new ArrayList<>(keys.length);
    NotAtHand miss = null;
    for (int k = 0; k < keys.length; k++) {
      try {
        drafts.add(new Draft(keys[k], replicas.get(k).keyspace(), occasion));
      } catch (NotAtHand one) {
        miss = one;
      }
    }
    if (miss != null) {
      throw miss;
    }
    return drafts;
  }

  /** Runs a task, later, when the disk has delivered all that the keys have missed. */
  void whenFetched(Runnable task) {
    hasFetched = true;
    fetching = keys.length;
    for (OwnElements.Held key : keys) {
      key.whenAtHand(
          () -> {
            if (--fetching == 0) {
              task.run();
            }
          });
    }
  }

  boolean any(Predicate<OwnElements.Held> test) {
    return Arrays.stream(keys).anyMatch(test);
  }

  long arrivals() {
    return sum(OwnElements.Held::arrivals);
  }

  long departures() {
    return sum(OwnElements.Held::departures);
  }

  private long sum(ToLongFunction<OwnElements.Held> count) {
    long sum = 0;
    for (OwnElements.Held key : keys) {
      sum += count.applyAsLong(key);
    }
    return sum;
  }

  /** Begins to note what {@link #takeOldestArrival} tells. */
  void watchArrivals() {
    watches = Arrays.stream(keys).map(OwnElements.Held::watchArrivals).toList();
  }

  /** As {@link OwnElements.ArrivalWatch#takeOldest}, over all keys. */
  long takeOldestArrival() {
    long time = Long.MAX_VALUE;
    for (OwnElements.ArrivalWatch watch : watches) {
      time = Math.min(time, watch.takeOldest());
    }
    return time;
  }

  void release() {
    watches.forEach(OwnElements.ArrivalWatch::close);
    for (OwnElements.Held key : keys) {
      if (hasFetched) {
        key.ageFetched();
      }
      key.release();
    }
  }
}
