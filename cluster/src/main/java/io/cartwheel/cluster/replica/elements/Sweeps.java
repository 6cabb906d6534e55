package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.version.Frontier;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Queues the {@linkplain Sweep sweeps} of one shard's collections, and runs a few large ones or
 * many small ones at once. On the shard's loop only.
 */
final class Sweeps {
  /** So many keys may wait; the pass over all rows finds the others. */
  private static final int MAX_WAITING = 2_048;

  /** The most rows in the current slices of all running sweeps. */
  private static final int MAX_WEIGHT = 4 * ElementSlice.MAX_ROWS;

  /** A sweep counts as at least this many rows, since they may be long. */
  private static final int MIN_WEIGHT = 128;

  /** The floor of a queue rises all the time: it rests so many times as long as its sweep took. */
  private static final int REST_FACTOR = 10;

  private static final long JUST_SWEPT_NANOS = 5_000_000_000L;

  private final ElementPorts ports;

  /** With their weights, in order of arrival. */
  private final Map<PinnedKey, Integer> waiting = new LinkedHashMap<>();

  private final Set<PinnedKey> running = new LinkedHashSet<>();
  private int runningWeight;

  Sweeps(ElementPorts ports) {
    this.ports = ports;
  }

  /** Whether a caller who can hold more back should do so. */
  boolean hasBacklog() {
    return waiting.size() > MAX_WAITING / 4;
  }

  /** Queues a sweep; returns false if the key has one already, or the queue is full. */
  boolean offer(PinnedKey held, long deadRows) {
    if (waiting.size() >= MAX_WAITING || running.contains(held) || waiting.containsKey(held)) {
      return false;
    }
    waiting.put(held, (int) Math.max(MIN_WEIGHT, Math.min(ElementSlice.MAX_ROWS, deadRows)));
    held.open.use();
    ports.loop().execute(this::startMore);
    return true;
  }

  private void startMore() {
    while (runningWeight < MAX_WEIGHT && !waiting.isEmpty()) {
      Map.Entry<PinnedKey, Integer> oldest = waiting.entrySet().iterator().next();
      PinnedKey held = oldest.getKey();
      int weight = oldest.getValue();
      waiting.remove(held);
      running.add(held);
      runningWeight += weight;
      held.open.read(index -> index, index -> start(held, index, weight));
    }
  }

  private void start(PinnedKey held, ElementIndex index, int weight) {
    Frontier floor = index.context().floor();
    new Sweep(
            held.open,
            index,
            () -> held.snapshots.isAnyBelow(floor),
            () -> held.isSweepUrgent,
            (deadLeft, workedNanos) -> {
              held.sweptBelow = floor;
              held.isSweepUrgent = false;
              held.sweptDead = deadLeft;
              long nowNanos = ports.shard().nanos();
              held.restsUntilNanos = nowNanos + REST_FACTOR * workedNanos;
              held.justSweptUntilNanos = nowNanos + JUST_SWEPT_NANOS;
              running.remove(held);
              runningWeight -= weight;
              held.open.leave();
              startMore();
            })
        .start();
  }
}
