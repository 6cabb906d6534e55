package io.cartwheel.resp.push;

import io.cartwheel.cluster.collection.BlockingQueues;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * This node's clients in one line, and what the node knows of their place at the key's coordinator.
 * Guarded by the lock of the node's wait queues.
 *
 * @param <M> a client
 */
final class WaitQueue<M> {
  /**
   * A little less than the period of renewal, so that a lone client renews at each of its ticks.
   */
  private static final long FRESH_MICROS = BlockingQueues.RENEWAL_MILLIS * 900L;

  final BlockingQueues.Line line;
  final BlockingQueues.Place place;
  final boolean isShared;

  /** A client, and the index of this queue among its keys. */
  record Seat<M>(M client, int key) {}

  /** All clients, by their arrivals. */
  final NavigableMap<Long, M> clients = new TreeMap<>();

  /**
   * The clients that have no request under way, by their arrivals. A client that is woken for
   * another key stays until a call reaches it here, so that waking costs nothing for its other
   * keys.
   */
  final NavigableMap<Long, Seat<M>> idle = new TreeMap<>();

  /** The sum of the idle clients' weights. */
  long idleWeight;

  /** The clients, and the scout if there is one. */
  int members;

  /** Whether a call has come that no client has been given yet; then none is idle. */
  boolean isCalled;

  /** Whether a wave has asked who waits here, and has not admitted anybody yet. */
  boolean awaitsWave;

  /** Whether a scout is taking the place. */
  boolean isScouted;

  /** Whether the coordinator may have the place, which must then be released in the end. */
  boolean mayHavePlace;

  /** Whether the last reply said that newcomers should ask the coordinator themselves. */
  boolean isOpen;

  /** When the coordinator last confirmed the place; 0 for never. */
  long confirmedMicros;

  /** Whether the last reply served a client, so that the next is likely to be served, too. */
  boolean hasServed;

  /** How many requests for this key are under way, and who awaits the first of their replies. */
  int requests;

  final List<Runnable> followers = new ArrayList<>(0);

  WaitQueue(BlockingQueues.Line line, BlockingQueues.Place place, boolean isShared) {
    this.line = line;
    this.place = place;
    this.isShared = isShared;
  }

  boolean isFresh(long nowMicros) {
    return Math.abs(nowMicros - confirmedMicros) < FRESH_MICROS;
  }

  void setIdle(long arrivalMicros, Seat<M> seat, long weight) {
    idleWeight += idle.put(arrivalMicros, seat) == null ? weight : 0;
  }

  void setBusy(long arrivalMicros, long weight) {
    idleWeight -= idle.remove(arrivalMicros) == null ? 0 : weight;
  }

  void onRequestEnded() {
    requests--;
    followers.forEach(Runnable::run);
    followers.clear();
  }
}
