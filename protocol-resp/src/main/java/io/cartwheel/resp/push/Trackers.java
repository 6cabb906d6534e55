package io.cartwheel.resp.push;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Which connections of this node may have kept what they read of which keys. Whatever has to be
 * forgotten for lack of room is invalidated, as in Redis. Safe for use by all threads; connections
 * that do not track never come here.
 */
public final class Trackers {
  /** What it takes that one connection has read one key, besides the key's bytes. */
  private static final int OVERHEAD_BYTES = 256;

  /**
   * Of so many writes it is remembered whose they are; NOLOOP fails for one that is told later
   * still.
   */
  private static final int MAX_WRITES = 16_384;

  /** A connection that tracks. */
  interface Cache {
    /**
     * @param key null for all
     */
    void invalidate(@Nullable EntryId key);
  }

  /** The numbers that INFO shows. */
  public record Counts(int clients, int keys, long items, int prefixes) {}

  private final LongSupplier maxBytes;
  private final Map<Cache, Set<EntryId>> keysOf = new HashMap<>();

  /** The oldest first. */
  private final Map<EntryId, Set<Cache>> cachesOf = new LinkedHashMap<>();

  private final Map<Cache, TrackingMode> broadcasts = new HashMap<>();
  private final Map<RequestId, Cache> writers = new LinkedHashMap<>();
  private long sizeBytes;

  Trackers(LongSupplier maxBytes) {
    this.maxBytes = maxBytes;
  }

  synchronized void enter(Cache cache, TrackingMode mode) {
    keysOf.putIfAbsent(cache, new HashSet<>());
    if (mode.choice() == TrackingMode.Choice.BCAST) {
      broadcasts.put(cache, mode);
    }
  }

  synchronized void leave(Cache cache) {
    List.copyOf(keysOf.getOrDefault(cache, Set.of())).forEach(key -> forget(cache, key));
    keysOf.remove(cache);
    broadcasts.remove(cache);
    writers.values().removeIf(cache::equals);
  }

  /** A connection is about to read a key. */
  void remember(Cache cache, EntryId key) {
    List<Runnable> evicted = new ArrayList<>();
    synchronized (this) {
      Set<EntryId> keys = keysOf.get(cache);
      if (keys != null && keys.add(key)) {
        cachesOf.computeIfAbsent(key, any -> new HashSet<>(2)).add(cache);
        sizeBytes += OVERHEAD_BYTES + key.key().length;
      }
      while (sizeBytes > maxBytes.getAsLong()) {
        EntryId oldest = cachesOf.keySet().iterator().next();
        takeReaders(oldest, null).forEach(one -> evicted.add(() -> one.invalidate(oldest)));
      }
    }
    evicted.forEach(Runnable::run);
  }

  /** Whether a connection is yet to be told of a key's next change. */
  synchronized boolean remembers(Cache cache, EntryId key) {
    return keysOf.getOrDefault(cache, Set.of()).contains(key);
  }

  /** A connection is not to be told of what this request changes. */
  synchronized void spare(Cache cache, RequestId request) {
    writers.put(request, cache);
    if (writers.size() > MAX_WRITES) {
      writers.remove(writers.keySet().iterator().next());
    }
  }

  /** As {@link io.cartwheel.cluster.request.ClusterBus.Listener#onChanged}. */
  void onChanged(EntryId key, @Nullable RequestId writer) {
    List<Cache> told;
    synchronized (this) {
      Cache spared = writers.get(writer);
      told = takeReaders(key, spared);
      broadcasts.forEach(
          (cache, mode) -> {
            if (cache != spared && mode.follows(key)) {
              told.add(cache);
            }
          });
    }
    told.forEach(cache -> cache.invalidate(key));
  }

  /** Tells those that have read a key, without waiting for word from its owners. */
  void onWritten(EntryId key, @Nullable Cache spared) {
    takeReaders(key, spared).forEach(cache -> cache.invalidate(key));
  }

  void onLost() {
    List<Cache> told;
    synchronized (this) {
      told = List.copyOf(keysOf.keySet());
      keysOf.values().forEach(Set::clear);
      cachesOf.clear();
      sizeBytes = 0;
    }
    told.forEach(cache -> cache.invalidate(null));
  }

  /** The spared one stays: it may have read the key again since its write. */
  private synchronized List<Cache> takeReaders(EntryId key, @Nullable Cache spared) {
    List<Cache> readers = new ArrayList<>(cachesOf.getOrDefault(key, Set.of()));
    readers.remove(spared);
    readers.forEach(cache -> forget(cache, key));
    return readers;
  }

  private void forget(Cache cache, EntryId key) {
    Objects.requireNonNull(keysOf.get(cache)).remove(key);
    cachesOf.computeIfPresent(
        key, (any, caches) -> caches.remove(cache) && caches.isEmpty() ? null : caches);
    sizeBytes -= OVERHEAD_BYTES + key.key().length;
  }

  /** Those of all connections, each once. */
  synchronized List<String> prefixes() {
    return broadcasts.values().stream()
        .flatMap(mode -> mode.prefixes().stream())
        .distinct()
        .toList();
  }

  public synchronized Counts counts() {
    return new Counts(
        keysOf.size(),
        cachesOf.size(),
        keysOf.values().stream().mapToLong(Set::size).sum(),
        prefixes().size());
  }
}
