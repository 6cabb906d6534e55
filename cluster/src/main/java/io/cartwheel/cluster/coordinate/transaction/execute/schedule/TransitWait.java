package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import org.jspecify.annotations.NullMarked;

/**
 * The wait of a removal that is too large only while writes of its key may be in transit. The
 * owners need a moment to rule that out whenever a member comes or goes, and linked sites need one
 * after every write. On its shard's loop only.
 */
@NullMarked
final class TransitWait {
  /** The longest wait, in request timeouts. The key's other transactions here wait too. */
  private static final int PATIENCE = 4;

  private final RequestShard shard;
  private final Deadline deadline;

  /** A busy key always has recent writes, so a second wait for those would gain nothing. */
  private boolean hasAwaitedRecentWrites;

  TransitWait(RequestShard shard) {
    this.shard = shard;
    this.deadline = shard.time().deadlineIn(PATIENCE * shard.settings().requestTimeoutNanos());
  }

  /** Runs one of the tasks, in a later turn. */
  void await(Key key, Runnable onArrived, Runnable onGivenUp) {
    Keyspace keyspace = shard.ring().keyspaces().of(key);
    if (!shard.ring().completeness().isCurrent(key, keyspace, shard.hybrid().nowMillis())) {
      pollLater(key, 0, onArrived, onGivenUp);
    } else if (!hasAwaitedRecentWrites) {
      hasAwaitedRecentWrites = true;
      pollLater(key, shard.hybrid().now(), onArrived, onGivenUp);
    } else {
      shard.loop().execute(onGivenUp);
    }
  }

  /** Waits until the key is current, and its writes up to a hybrid time have arrived. */
  private void pollLater(Key key, long time, Runnable onArrived, Runnable onGivenUp) {
    shard
        .loop()
        .schedule(shard.settings().lockPollMillis(), () -> poll(key, time, onArrived, onGivenUp));
  }

  private void poll(Key key, long time, Runnable onArrived, Runnable onGivenUp) {
    Completeness known = shard.ring().completeness();
    Keyspace keyspace = shard.ring().keyspaces().of(key);
    long nowMillis = shard.hybrid().nowMillis();
    if (deadline.leftNanos() <= 0) {
      onGivenUp.run();
    } else if (known.isCurrent(key, keyspace, nowMillis) && known.timeOf(key, keyspace) >= time) {
      onArrived.run();
    } else if (known.canBecomeCurrent(keyspace, nowMillis)) {
      pollLater(key, time, onArrived, onGivenUp);
    } else {
      onGivenUp.run();
    }
  }
}
