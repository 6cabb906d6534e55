package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The keys that a transaction has written. A scan asks the replicas, which know nothing of them
 * yet, so they are laid over its pages. For one thread at a time.
 */
final class UncommittedKeys {
  private final Set<Key> written = new LinkedHashSet<>();

  /** Written since the last {@link #refresh}. */
  private final Set<Key> stale = new LinkedHashSet<>();

  /** What they hold, by position as in a scan. Several keys may share a position. */
  private final NavigableMap<Long, Map<Key, Byte>> types = new TreeMap<>(Long::compareUnsigned);

  private final Predicate<Key> existedBefore;

  UncommittedKeys(Predicate<Key> existedBefore) {
    this.existedBefore = existedBefore;
  }

  void onWritten(List<Key> keys) {
    written.addAll(keys);
    stale.addAll(keys);
  }

  boolean isEmpty() {
    return written.isEmpty();
  }

  List<Key> all() {
    return List.copyOf(written);
  }

  /** Looks up the types of the keys that were written since the last scan. */
  void refresh(Function<Key, Reading> read) {
    for (Key key : stale) {
      Reading reading = read.apply(key);
      types
          .computeIfAbsent(key.position(), position -> new LinkedHashMap<>(2))
          .put(key, reading.exists() ? reading.live().get(0).type() : Draft.NONE);
    }
    stale.clear();
  }

  /** The page as it would be after the commit. */
  ScanPage layOver(ScanRequest request, ScanPage page) {
    List<Key> keys = new ArrayList<>(page.keys());
    keys.removeIf(written::contains);
    Map<Long, Map<Key, Byte>> covered =
        page.next() == 0
            ? types.tailMap(request.from())
            : types.subMap(request.from(), page.next());
    for (Map<Key, Byte> atPosition : covered.values()) {
      atPosition.forEach((key, type) -> {
        if (key.database() == request.database()
            && type != Draft.NONE
            && request.types().test(type)) {
          keys.add(key);
        }
      });
    }
    return new ScanPage(keys, page.next());
  }

  /** The change in a database's number of keys that the commit would cause. */
  long growthOf(int database) {
    return written.stream()
        .filter(key -> key.database() == database)
        .mapToLong(key -> (isLive(key) ? 1 : 0) - (existedBefore.test(key) ? 1 : 0))
        .sum();
  }

  private boolean isLive(Key key) {
    return types.getOrDefault(key.position(), Map.of()).getOrDefault(key, Draft.NONE) != Draft.NONE;
  }
}
