package io.cartwheel.cluster.eviction;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PrefixMap;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cache of a key, from any thread. The home shard keeps it in line with the keyspaces.
 */
final class Caches<C extends CacheUse> {
  /**
   * @param byKeyspace by identity, which saves hashing a record for each row; never iterated over
   */
  private record Snapshot<C>(
      Keyspaces keyspaces, PrefixMap<Boolean> evictable, Map<Keyspace, C> byKeyspace) {
    Snapshot(Keyspaces keyspaces, PrefixMap<Boolean> evictable) {
      this(keyspaces, evictable, new IdentityHashMap<>());
    }
  }

  /**
   * Decides which keys belong to a cache: its path, those of all keyspaces within it, and the keys
   * that other sites want kept.
   */
  private record Extent(String path, Set<String> nested, PrefixMap<Boolean> kept) {
    static Extent of(Keyspace cache, Keyspaces all, PrefixMap<Boolean> evictable) {
      return new Extent(
          cache.path(),
          all.all().stream()
              .filter(other -> other.prefix().startsWith(cache.prefix()))
              .map(Keyspace::path)
              .collect(Collectors.toSet()),
          PrefixMap.from(all, cache::equals)
              .combine(evictable, (isInside, mayGo) -> isInside && !mayGo));
    }
  }

  /** The ghosts of all caches get one part in this many of the memory. */
  private static final int GHOST_PARTS = 4;

  private final BiFunction<String, UseCounts, C> newCache;
  private final long policyBytes;
  private final MetricRegistry registry;
  private final Set<String> metricNames = new TreeSet<>();
  private Map<Extent, C> byExtent = new LinkedHashMap<>();

  /** Allocated for the first cache, and shared by all. */
  private @Nullable UseCounts counts;

  /** Null while there is no cache. */
  private volatile @Nullable Snapshot<C> snapshot;

  Caches(BiFunction<String, UseCounts, C> newCache, long policyBytes, MetricRegistry registry) {
    this.newCache = newCache;
    this.policyBytes = policyBytes;
    this.registry = registry;
  }

  @Nullable C of(EntryId id) {
    Snapshot<C> current = snapshot;
    return current == null || !current.evictable.get(id.database(), id.key())
        ? null
        : current.byKeyspace.get(current.keyspaces.of(id));
  }

  /** On the home shard's loop, like the following methods. An update does not change the result. */
  Collection<C> all() {
    return byExtent.values();
  }

  private UseCounts counts() {
    if (counts == null) {
      counts = new UseCounts(policyBytes - policyBytes / GHOST_PARTS);
    }
    return counts;
  }

  /** The memory for the ghosts of one cache. */
  long ghostBytes() {
    return policyBytes / GHOST_PARTS / Math.max(1, byExtent.size());
  }

  /** A client of another node has asked for the key at this position, of whichever cache. */
  void onReadElsewhere(long position) {
    for (C cache : all()) {
      if (cache.ghosts.contains(position)) {
        cache.ghosts.onWanted(position);
        return;
      }
    }
    if (counts != null) {
      counts.addUse(position);
    }
  }

  /** How many reads of the key at this position are still worth a report. */
  int usesToReport(long position) {
    for (C cache : all()) {
      if (cache.ghosts.contains(position)) {
        return 1;
      }
    }
    return counts == null ? 0 : counts.uses(position);
  }

  /**
   * A text that is the same whenever the same keys belong to the same caches, in the same order.
   */
  String describe() {
    return describe(byExtent.keySet().stream());
  }

  /** The same for the caches that {@link #update} would make. */
  static String describe(Keyspaces keyspaces, PrefixMap<Boolean> evictable) {
    return describe(
        keyspaces.all().stream()
            .filter(Keyspace::isCache)
            .map(cache -> Extent.of(cache, keyspaces, evictable)));
  }

  private static String describe(Stream<Extent> extents) {
    return extents
        .map(extent -> extent.path + new TreeSet<>(extent.nested) + extent.kept)
        .collect(Collectors.joining("\n"));
  }

  /** Keeps the caches whose keys stay the same, and creates the others. */
  void update(Keyspaces keyspaces, PrefixMap<Boolean> evictable) {
    Map<Extent, C> next = new LinkedHashMap<>();
    Snapshot<C> filled = new Snapshot<>(keyspaces, evictable);
    metricNames.forEach(registry::remove);
    metricNames.clear();
    for (Keyspace keyspace : keyspaces.all()) {
      if (keyspace.isCache()) {
        Extent extent = Extent.of(keyspace, keyspaces, evictable);
        C cache =
            Objects.requireNonNullElseGet(
                byExtent.get(extent), () -> newCache.apply(keyspace.path(), counts()));
        cache.configure(keyspace.options().maxSizeBytes(), keyspace.n());
        next.put(extent, cache);
        filled.byKeyspace.put(keyspace, cache);
        register(keyspace, "size", cache::storedBytes);
        register(keyspace, "limit", cache::limitBytes);
        register(keyspace, "hits", cache.hits::getCount);
        register(keyspace, "misses", cache.misses::getCount);
      }
    }
    byExtent = next;
    snapshot = next.isEmpty() ? null : filled;
  }

  private void register(Keyspace keyspace, String figure, Gauge<Long> metric) {
    String name = EvictionMetrics.name(keyspace.name(), figure);
    // The prefix "db1.a" has the same name as the prefix "a" in database 1.
    if (metricNames.add(name)) {
      registry.register(name, metric);
    }
  }
}
