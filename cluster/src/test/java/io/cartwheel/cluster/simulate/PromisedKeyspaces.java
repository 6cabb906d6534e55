package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.KeyspaceChange.Step;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The keyspaces whose promises the cluster must keep: the old ones until any node has switched to
 * the new ones, and those from then on.
 */
final class PromisedKeyspaces {
  private record Period(long sinceNanos, Keyspaces keyspaces) {}

  private final SimulatedTime time;
  private final List<Period> periods = new ArrayList<>();
  private final Set<Keyspaces> everWanted = new LinkedHashSet<>();
  private KeyspaceChange latest;

  /** Null unless the keyspaces change in this run. */
  private Supplier<KeyspaceChange> ofNodes;

  PromisedKeyspaces(SimulatedTime time, Keyspaces first) {
    this.time = time;
    this.latest = KeyspaceChange.initial(first);
    periods.add(new Period(Long.MIN_VALUE, first));
  }

  /**
   * @param known tells the latest change that any node knows, or null
   */
  void follow(Supplier<KeyspaceChange> known) {
    ofNodes = known;
  }

  boolean areChanging() {
    return ofNodes != null;
  }

  KeyspaceChange latest() {
    KeyspaceChange known = ofNodes == null ? null : ofNodes.get();
    if (known != null && !known.equals(latest)) {
      latest = known;
      everWanted.add(known.to());
      Keyspaces now = known.step().compareTo(Step.RELEASE) >= 0 ? known.to() : known.from();
      if (!now.equals(periods.get(periods.size() - 1).keyspaces)) {
        periods.add(new Period(time.monotonicNanos(), now));
      }
    }
    return latest;
  }

  Keyspace of(String key) {
    latest();
    return periods.get(periods.size() - 1).keyspaces.of(keyOf(key));
  }

  /** The different settings that a key has had from then until now, the latest first. */
  List<Keyspace> since(String key, long nanos) {
    latest();
    List<Keyspace> all = new ArrayList<>();
    for (int i = periods.size() - 1; i >= 0; i--) {
      all.add(periods.get(i).keyspaces.of(keyOf(key)));
      if (periods.get(i).sinceNanos < nanos) {
        break;
      }
    }
    return all.stream().distinct().toList();
  }

  /** Whether the key has had other settings from then until now. */
  boolean hasChanged(String key, long sinceNanos) {
    return areChanging() && since(key, sinceNanos).size() > 1;
  }

  /** Whether a change has given these keys different numbers of owners, or was to. */
  boolean haveBeenSplit(List<String> keys) {
    latest();
    return everWanted.stream()
        .anyMatch(all -> keys.stream().map(key -> all.of(keyOf(key)).n()).distinct().count() > 1);
  }

  /** The settings that a write must meet if it is acknowledged now: also new ones, once copied. */
  List<Keyspace> ofWrites(String key) {
    KeyspaceChange change = latest();
    return change.isJoint() && change.step().compareTo(Step.DELIVER) >= 0
        ? List.of(of(key), change.to().of(keyOf(key)))
        : List.of(of(key));
  }

  private static Key keyOf(String key) {
    return new Key(History.bytes(key));
  }
}
