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

  private record Held(Runnable task, EventLoop.Timer timer) {}

  private final RequestShard shard;
  private final Map<RequestId, Held> held = new HashMap<>();

  Confirmations(RequestShard shard) {
    this.shard = shard;
  }

  /** The chunk is stored, and the merge that it asks for has yet to be confirmed. */
  void onStored(NodeName from, StoreRecord asked) {
    if (isOwnersCopy(asked)) {
      return;
    }
    Runnable send = () -> shard.send(from, new Verdict(asked.id(), true));
    if (asked.merge() == null || asked.toDisk() || !shard.health().gateways().contains(from)) {
      send.run();
    } else {
      afterMerge(asked.attemptId(), send);
    }
  }

  /** An owner's copy of a committed record is confirmed by its merge alone. */
  static boolean isOwnersCopy(StoreRecord asked) {
    return asked.merge() != null && asked.merge().id() == asked.id();
  }

  /** Runs the task when the attempt's merge has ended, or has taken too long. */
  void afterMerge(RequestId attempt, Runnable task) {
    if (held.containsKey(attempt)) {
      task.run();
    } else {
      held.put(
          attempt, new Held(task, shard.loop().schedule(MAX_WAIT_MILLIS, () -> release(attempt))));
    }
  }

  /** Goes on with the attempt's confirmation, if it has been kept back. */
  void release(RequestId attempt) {
    Held one = held.remove(attempt);
    if (one != null) {
      one.timer.cancel();
      one.task.run();
    }
  }
}
