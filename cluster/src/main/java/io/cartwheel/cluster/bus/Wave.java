package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.collection.BlockingQueues.Place;
import io.cartwheel.cluster.environment.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves many blocked clients of one line at once. The coordinator knows only the oldest client of
 * each place, so a wave has two rounds. The first asks every place when its oldest clients arrived.
 * The second admits the oldest of all those, as many as there are elements, and ends when they have
 * had their turn.
 *
 * <p>An admitted client takes its element with a request of its own, so a lost, doubled or late
 * message costs time and order, never an element. On the shard's loop only.
 */
final class Wave {
  /** A larger wave could outlast its patience on transactional keys, and would gain little. */
  static final int MAX_CLIENTS = 256;

  /** The nodes that hold the places. */
  interface Places {
    /** Whether the cluster's version has waves. */
    boolean canAdmit();

    /**
     * As {@link io.cartwheel.cluster.message.EventMessages.Admit}; must not call back at once.
     *
     * @return cancels the wait for the reply
     */
    Runnable admit(Place place, long admittedMicros, int count, Consumer<List<Long>> done);
  }

  /** The line. */
  interface Listener {
    /**
     * So many clients of a place were admitted, and its oldest one has now arrived at this time.
     */
    void onRanked(Place place, int admitted, long rankMicros);

    /** Nobody waits at a place any more, or its node has not answered in time. */
    void onVacant(Place place);

    void onEnded();
  }

  private record Waiter(Place place, long arrivalMicros) {}

  private final EventLoop loop;
  private final Places places;
  private final long patienceMillis;
  private final Listener listener;
  private final int size;
  private final List<Waiter> waiters = new ArrayList<>();

  /** The places that this round awaits, each with what cancels that. */
  private final Map<Place, Runnable> awaited = new LinkedHashMap<>();

  private Runnable afterRound = this::admitOldest;
  private EventLoop.@Nullable Timer patience;

  /**
   * @param supply how many elements there are
   * @param patienceMillis for each round
   */
  Wave(EventLoop loop, Places places, long supply, long patienceMillis, Listener listener) {
    this.loop = loop;
    this.places = places;
    this.size = (int) Math.min(supply, MAX_CLIENTS);
    this.patienceMillis = patienceMillis;
    this.listener = listener;
  }

  /** How many clients it has found so far, at most its size. Their elements are kept for them. */
  int clients() {
    return Math.min(size, waiters.size());
  }

  void start(Collection<Place> all) {
    for (Place place : all) {
      ask(
          place,
          List.of(),
          size,
          arrivals -> arrivals.forEach(micros -> waiters.add(new Waiter(place, micros))));
    }
    awaitRound();
  }

  private void admitOldest() {
    afterRound = listener::onEnded;
    Map<Place, List<Long>> admitted = new LinkedHashMap<>();
    waiters.stream()
        .sorted(Comparator.comparingLong(Waiter::arrivalMicros))
        .limit(size)
        .forEach(
            one ->
                admitted
                    .computeIfAbsent(one.place, place -> new ArrayList<>())
                    .add(one.arrivalMicros));
    admitted.forEach((place, arrivals) -> ask(place, arrivals, 1, rest -> {}));
    awaitRound();
  }

  /**
   * @param admitted the arrivals of the clients that are to be admitted, ascending
   */
  private void ask(Place place, List<Long> admitted, int count, Consumer<List<Long>> onArrivals) {
    Consumer<List<Long>> onReply =
        arrivals -> {
          awaited.remove(place);
          onArrivals.accept(arrivals);
          if (arrivals.isEmpty()) {
            listener.onVacant(place);
          } else {
            listener.onRanked(place, admitted.size(), arrivals.get(0));
          }
          if (awaited.isEmpty()) {
            endRound();
          }
        };
    long admittedMicros = admitted.isEmpty() ? 0 : admitted.get(admitted.size() - 1);
    awaited.put(place, places.admit(place, admittedMicros, count, onReply));
  }

  private void awaitRound() {
    if (awaited.isEmpty()) {
      endRound();
    } else {
      patience = loop.schedule(patienceMillis, this::endRound);
    }
  }

  private void endRound() {
    if (patience != null) {
      patience.cancel();
    }
    awaited.forEach(
        (silent, cancel) -> {
          cancel.run();
          listener.onVacant(silent);
        });
    awaited.clear();
    afterRound.run();
  }
}
