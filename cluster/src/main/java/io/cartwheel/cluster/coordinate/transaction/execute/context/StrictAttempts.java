package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.RequestId;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The executor's part in strict attempts: it makes them, and vouches for their end. On the shard's
 * loop only.
 */
public final class StrictAttempts {
  /** Beyond so many attempts in doubt, the oldest gives way to a doubt about all up to it. */
  private static final int MAX_DOUBTS = 4_096;

  private final TreeSet<Long> doubts = new TreeSet<>();
  private long doubtfulUpTo;
  private @Nullable Long process;

  /**
   * Makes an attempt strict if the cluster has strict keys, which a script may use undeclared. Not
   * if the executor is its own witness: its failure alone would block the keys.
   */
  public Attempt begin(Ring ring, Attempt attempt) {
    if (!ring.keyspaceChange().involvesStrict() || attempt.witnesses().contains(ring.self())) {
      return attempt;
    }
    process = attempt.id().process();
    boolean isShort = ring.isActive(Feature.STRICT_QUORUMS);
    return new Attempt(
        attempt.id(),
        attempt.executor(),
        attempt.age(),
        attempt.witnesses(),
        attempt.witnesses().stream()
            .map(ring::directoryOf)
            .map(id -> isShort ? Attempt.shortened(id) : id)
            .toList());
  }

  /** The attempt's record has been sent, and may not have reached a majority of owners. */
  public void onInDoubt(Attempt attempt) {
    if (attempt.isStrict() && doubts.add(attempt.id().sequence()) && doubts.size() > MAX_DOUBTS) {
      doubtfulUpTo = Math.max(doubtfulUpTo, doubts.first());
      doubts.pollFirst();
    }
  }

  /** The witnesses have told that the attempt has been delivered, or can never commit. */
  public void onSettled(Attempt attempt) {
    doubts.remove(attempt.id().sequence());
  }

  /**
   * Whether this process has run the attempt, and will know that it has aborted or been delivered
   * once it ends.
   */
  public boolean vouchesFor(RequestId attempt) {
    return process != null
        && process == attempt.process()
        && attempt.sequence() > doubtfulUpTo
        && !doubts.contains(attempt.sequence());
  }
}
