package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.RequestId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Tells executors that a witness has stored their chunks. A gateway has no replica to write while
 * the witness merges its own rows, so it gets both confirmations in one packet. On the shard's loop
 * only.
 */
@NullMarked
final class Confirmations {
  /** A merge that waits for the disk must not keep the other owners from getting their rows. */
  private static final long MAX_WAIT_MILLIS = 2;

  private record Held(NodeName executor, long id, EventLoop.Timer timer) {}

  private final RequestShard shard;
  private final Map<RequestId, Held> held = new HashMap<>();

  Confirmations(RequestShard shard) {
    this.shard = shard;
  }

  /** The chunk is stored, and the merge that it asks for is about to begin. */
  void onStored(NodeName from, StoreRecord asked) {
    RequestId attempt = asked.attemptId();
    if (asked.merge() != null && asked.merge().id() == asked.id()) {
      // An owner's copy of a committed record is confirmed by its merge alone.
      return;
    }
    if (asked.merge() == null
        || asked.toDisk()
        || held.containsKey(attempt)
        || !shard.health().gateways().contains(from)) {
      shard.send(from, new Verdict(asked.id(), true));
    } else {
      EventLoop.Timer timer = shard.loop().schedule(MAX_WAIT_MILLIS, () -> release(attempt));
      held.put(attempt, new Held(from, asked.id(), timer));
    }
  }

  /** Sends the attempt's confirmation, if it has been kept back. */
  void release(RequestId attempt) {
    Held one = held.remove(attempt);
    if (one != null) {
      one.timer.cancel();
      shard.send(one.executor, new Verdict(one.id, true));
    }
  }
}
