package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.ReservationMessages;
import io.cartwheel.cluster.request.Reservation;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A reservation at its client's node. The client's transactions on the reserved keys run with its
 * age. So they pass it at the owners, and wound the writers that wait for it while they hold other
 * keys. Safe for use by all threads.
 */
final class ClientReservation implements Reservation {
  /** Each key takes a message to each of its owners. Further keys are not reserved. */
  private static final int MAX_KEYS = 64;

  private final RequestShard shard;
  private final int holdMillis;
  private final long age;
  private final Consumer<ClientReservation> onEnded;

  /** Never iterated over. */
  private final Set<Key> keys = Collections.synchronizedSet(new HashSet<>());

  /** Two batches of one node and one age could wait for each other, and neither would give way. */
  private final AtomicBoolean isAgeInUse = new AtomicBoolean();

  // On the shard's loop only.
  private final List<ReservationRound> rounds = new ArrayList<>(1);
  private boolean isEnded;

  /**
   * @param onEnded called once, on the shard's loop
   */
  ClientReservation(RequestShard shard, long holdMillis, Consumer<ClientReservation> onEnded) {
    this.shard = shard;
    this.holdMillis = (int) Math.max(1, Math.min(holdMillis, ReservationMessages.MAX_HOLD_MILLIS));
    this.age = shard.hybrid().tick();
    this.onEnded = onEnded;
  }

  @Override
  public void add(List<Key> more, Runnable then) {
    shard.loop().execute(() -> ask(more, then));
  }

  private void ask(List<Key> more, Runnable then) {
    List<Key> wanted = new ArrayList<>();
    for (Key key : more) {
      if (!isEnded && keys.size() < MAX_KEYS && canReserve(key) && keys.add(key)) {
        wanted.add(key);
      }
    }
    Runnable onAnswered =
        () -> {
          // The owners end it by themselves. The client may never come back.
          shard.loop().schedule(holdMillis, this::end);
          then.run();
        };
    if (wanted.isEmpty()) {
      onAnswered.run();
    } else {
      ReservationRound round = new ReservationRound(shard, age, onAnswered);
      rounds.add(round);
      round.start(wanted, holdMillis);
    }
  }

  /** An eventual key is written without a lock. */
  private boolean canReserve(Key key) {
    return shard.ring().keyspaces().of(key).consistency().isTransactional();
  }

  @Override
  public void release() {
    shard.loop().execute(this::end);
  }

  private void end() {
    if (!isEnded) {
      isEnded = true;
      rounds.forEach(ReservationRound::release);
      onEnded.accept(this);
    }
  }

  long age() {
    return age;
  }

  /** Whether a batch on these keys may run with {@link #age}, until it calls {@link #returnAge}. */
  boolean tryBorrowAge(List<Key> declared) {
    return declared.stream().anyMatch(keys::contains) && isAgeInUse.compareAndSet(false, true);
  }

  void returnAge() {
    isAgeInUse.set(false);
  }
}
