package io.cartwheel.cluster.coordinate.transaction.execute.context;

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
   * Makes an attempt strict if the cluster has linearizable keys, which a script may use
   * undeclared. Not if the executor is its own witness: its failure alone would block the keys.
   */
  public Attempt begin(Ring ring, Attempt attempt) {
    if (!ring.keyspaceChange().involvesLinearizable()
        || attempt.witnesses().contains(ring.self())) {
      return attempt;
    }
    process = attempt.id().process();
    return new Attempt(
        attempt.id(),
        attempt.executor(),
        attempt.age(),
        attempt.witnesses(),
        attempt.witnesses().stream().map(ring::directoryOf).toList());
  }

  /** The attempt's record has been sent, and may not have reached a majority of owners. */
  public void onInDoubt(Attempt attempt) {
    if (attempt.isStrict() && doubts.add(attempt.id().sequence()) && doubts.size() > MAX_DOUBTS) {
      doubtfulUpTo = Math.max(doubtfulUpTo, doubts.first());
      doubts.pollFirst();
    }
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
