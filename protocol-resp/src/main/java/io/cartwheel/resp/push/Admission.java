package io.cartwheel.resp.push;

import io.cartwheel.cluster.collection.BlockingQueues;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The clients of one place that a wave has admitted. Each prepares its pop on its own loop. One
 * loop then sends all pops in the order of the clients' arrivals, which requests from several loops
 * would not keep. Guarded by the lock of the node's wait queues.
 *
 * @param <M> a client, known here by its arrival
 */
final class Admission<M> {
  final WaitQueue<M> queue;
  private final Runnable done;

  /** The ready clients that have neither prepared a pop nor left. */
  private final Set<Long> preparing = new HashSet<>();

  private final NavigableMap<Long, PreparedPop> prepared = new TreeMap<>();

  /** The clients that have yet to have their turn; one more until all have been told. */
  private int turns = 1;

  /**
   * @param done run once all admitted clients have had their turn
   */
  Admission(WaitQueue<M> queue, Runnable done) {
    this.queue = queue;
    this.done = done;
  }

  /**
   * @param isReady whether it can prepare its pop in a moment; if not, the client has its turn
   *     later, and the others do not wait for it
   */
  void onAdmitted(long arrivalMicros, boolean isReady) {
    turns++;
    if (isReady) {
      preparing.add(arrivalMicros);
    }
  }

  void onPrepared(long arrivalMicros, PreparedPop pop) {
    preparing.remove(arrivalMicros);
    prepared.put(arrivalMicros, pop);
    sendIfComplete();
  }

  void onTurnEnded(long arrivalMicros) {
    preparing.remove(arrivalMicros);
    sendIfComplete();
    countDown();
  }

  void onAllTold() {
    countDown();
  }

  private void countDown() {
    if (--turns == 0) {
      done.run();
    }
  }

  private void sendIfComplete() {
    if (!preparing.isEmpty() || prepared.isEmpty()) {
      return;
    }
    long lastWrite =
        prepared.entrySet().stream()
            .filter(one -> one.getValue().isSingleWrite())
            .mapToLong(one -> one.getKey())
            .max()
            .orElse(0);
    List<Runnable> sends =
        prepared.entrySet().stream()
            .map(one -> sending(one.getValue(), one.getKey(), one.getKey() == lastWrite))
            .toList();
    prepared.firstEntry().getValue().loop().execute(() -> sends.forEach(Runnable::run));
    prepared.clear();
  }

  private Runnable sending(PreparedPop pop, long arrivalMicros, boolean isLast) {
    return () -> pop.send().accept(new BlockingQueues.Turn(queue.place, arrivalMicros, isLast));
  }
}
