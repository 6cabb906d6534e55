package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The batch that makes an attempt, which is either aborted or decided. */
@NullMarked
public interface AttemptListener {
  /** Adds to the batch, and returns, the queued transactions that declare only these keys. */
  List<BatchMember<?>> admitLatecomers(Set<Key> loaded);

  /** The round that locks and loads the declared keys has ended, whether or not it has got them. */
  void onLoaded();

  /**
   * Takes the members that cannot run without these keys out of the batch, and returns them. Only a
   * shared batch leaves keys behind.
   */
  default List<BatchMember<?>> dismiss(Predicate<Key> isLeftBehind) {
    return List.of();
  }

  /**
   * @param running the member whose run it ended; null if none was running
   */
  void onAborted(Abort why, @Nullable BatchMember<?> running);

  /**
   * The attempt has spent the last so many nanoseconds at a lock, or in a script. A shared batch
   * does neither.
   *
   * @param cause the script's client, who is not held up by that
   */
  default void onHeldUp(long nanos, Caller cause) {}

  /** The members are going to be answered, and the next batch may ask for the locks. */
  void onDecided();

  /**
   * Follows {@link #onDecided} if the attempt was in doubt, and turns out not to have committed.
   */
  void runAgain(BatchMember<?> member);
}
