package io.cartwheel.server.migration.live;

import io.cartwheel.resp.rdb.ValueKind;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What a migration remembers of the keys that it has copied, in bounded memory. Thread-safe.
 *
 * <p>A Bloom filter tells which keys were certainly never copied. The sample of a type is its keys
 * with the least salted hashes (a bottom-k sketch), so a busy key is no likelier to be in it than
 * another.
 */
public final class CopiedKeys {
  static final int SAMPLED_PER_TYPE = 32;
  static final int MAX_SAMPLED_NAME_BYTES = 4 << 10;

  /** 16 MB, or a 32nd of a smaller heap. */
  private static final int FILTER_BITS =
      (int) (Byte.SIZE * Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32));

  private static final int PROBES = 4;

  /** Any large odd number; it gives a tainted key a second entry in the filter. */
  private static final long TAINT_FACTOR = 0xbf58476d1ce4e5b9L;

  /** With so many keys, one answer of the filter in a thousand is a false positive. */
  private static final int FILTER_CAPACITY = FILTER_BITS / 20;

  private final boolean knowsAll;
  private final long salt = ThreadLocalRandom.current().nextLong();
  private BitSet filter = new BitSet(FILTER_BITS);
  private long distinctKeys;
  private boolean hasTaintedKeys;
  private final Map<ValueKind, NavigableMap<Long, KeyName>> samples =
      new EnumMap<>(ValueKind.class);
  private Set<KeyName> unchanged = new HashSet<>();

  /**
   * @param knowsAll false if another process has copied keys that this one may never see
   */
  public CopiedKeys(boolean knowsAll) {
    this.knowsAll = knowsAll;
  }

  /**
   * @param kind {@link ValueKind#OTHER} if it is unknown
   */
  public synchronized void onCopied(KeyName key, ValueKind kind) {
    onChanged(key);
    long hash = key.hash();
    addToFilter(hash);
    NavigableMap<Long, KeyName> sample = samples.computeIfAbsent(kind, any -> new TreeMap<>());
    long rank = hash ^ salt;
    if (key.name().length() <= MAX_SAMPLED_NAME_BYTES
        && (sample.size() < SAMPLED_PER_TYPE || rank < sample.lastKey())) {
      sample.put(rank, key);
      if (sample.size() > SAMPLED_PER_TYPE) {
        sample.pollLastEntry();
      }
    }
  }

  /** The source has announced a change, which may be a deletion. */
  synchronized void onChanged(KeyName key) {
    unchanged.remove(key);
  }

  /** The key's value may depend on what a client of the target has written or deleted. */
  public synchronized void taint(KeyName key) {
    hasTaintedKeys = true;
    addToFilter(key.hash() * TAINT_FACTOR);
  }

  public synchronized boolean mayBeTainted(KeyName key) {
    return !knowsAll || (hasTaintedKeys && filterContains(key.hash() * TAINT_FACTOR));
  }

  public synchronized boolean isSampled(KeyName key, ValueKind kind) {
    return samples
        .getOrDefault(kind, Collections.emptyNavigableMap())
        .containsKey(key.hash() ^ salt);
  }

  public synchronized boolean mayContain(KeyName key) {
    return !knowsAll || filterContains(key.hash());
  }

  /** Whether {@link #mayContain} is no longer rarely wrong. */
  synchronized boolean isOverfull() {
    return distinctKeys > FILTER_CAPACITY;
  }

  private void addToFilter(long hash) {
    if (!filterContains(hash)) {
      distinctKeys++;
      for (int probe = 0; probe < PROBES; probe++) {
        filter.set(bitOf(hash, probe));
      }
    }
  }

  private boolean filterContains(long hash) {
    for (int probe = 0; probe < PROBES; probe++) {
      if (!filter.get(bitOf(hash, probe))) {
        return false;
      }
    }
    return true;
  }

  private static int bitOf(long hash, int probe) {
    return Math.floorMod((hash >>> Integer.SIZE) + (long) probe * (int) hash, FILTER_BITS);
  }

  synchronized List<KeyName> sampleOf(ValueKind kind) {
    return List.copyOf(samples.getOrDefault(kind, Collections.emptyNavigableMap()).values());
  }

  /** Notes the changes of these keys from here on, for {@link #hasChanged}. */
  synchronized void watch(Collection<KeyName> keys) {
    unchanged = new HashSet<>(keys);
  }

  synchronized boolean hasChanged(KeyName watched) {
    return !unchanged.contains(watched);
  }

  /** Frees the filter, because a node holds on to its last import for the status. */
  public synchronized void release() {
    filter = new BitSet();
  }
}
