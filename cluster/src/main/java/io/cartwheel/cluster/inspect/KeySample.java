package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The keys that this node's clients have named most often in the last minute. The minute is a row
 * of slices, of which only the current one has a table of {@link FrequentKeys}. All of it takes
 * under 3 MB, and a tenth of that with short names. Safe for use by all threads.
 */
public final class KeySample {
  /** So many keys are kept of each slice, and reported. Their names fit into one answer. */
  static final int MAX_KEYS = 128;

  private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int SLICES = 12;

  /** The first commands of a slice are all counted, so the figures of a quiet node are exact. */
  private static final int EXACT_COMMANDS = 512;

  /** Of the others, one in so many is drawn. */
  private static final int INTERVAL = 16;

  private final NavigableMap<Long, List<HotKey>> pastSlices = new TreeMap<>();
  private FrequentKeys current = new FrequentKeys();
  private long slice = Long.MIN_VALUE;
  private int commands;
  private volatile long drawsUntilNanos = Long.MIN_VALUE;

  /** Feeds the commands of one connection into the sample. For one thread. */
  public final class Tap {
    /** Random, because a fixed stride could always miss one command of a client's loop. */
    private final SplittableRandom random;

    private Tap(long seed) {
      this.random = new SplittableRandom(seed);
    }

    /** A command with these keys has arrived. */
    public void onCommand(List<Key> keys, boolean isWrite, long nowNanos) {
      int weight = nowNanos < drawsUntilNanos ? INTERVAL : 1;
      if (!keys.isEmpty() && (weight == 1 || random.nextInt(INTERVAL) == 0)) {
        add(keys, isWrite, weight, nowNanos);
      }
    }
  }

  /**
   * @param seed differs between connections
   */
  public Tap newTap(long seed) {
    return new Tap(seed);
  }

  private synchronized void add(List<Key> keys, boolean isWrite, int weight, long nowNanos) {
    advanceTo(nowNanos);
    for (int i = 0; i < keys.size(); i++) {
      current.add(keys.get(i), isWrite, weight);
    }
    if (++commands == EXACT_COMMANDS) {
      drawsUntilNanos = (slice + 1) * SLICE_NANOS;
    }
  }

  private void advanceTo(long nowNanos) {
    long next = Math.floorDiv(nowNanos, SLICE_NANOS);
    if (next > slice) {
      pastSlices.put(slice, current.busiest(MAX_KEYS));
      pastSlices.headMap(next - SLICES, true).clear();
      current = new FrequentKeys();
      slice = next;
      commands = 0;
    }
  }

  synchronized List<HotKey> busiest(long nowNanos) {
    advanceTo(nowNanos);
    List<List<HotKey>> all = new ArrayList<>(pastSlices.values());
    all.add(current.busiest(MAX_KEYS));
    return HotKey.busiest(all, MAX_KEYS);
  }
}
