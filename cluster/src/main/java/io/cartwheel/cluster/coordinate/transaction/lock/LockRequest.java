package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.NodeName;

/** A request for one key's lock, until that is set or refused. */
abstract class LockRequest {
  final NodeName from;
  final Lock asked;

  /** By the machine's clock. */
  final long arrivalNanos;

  /** How long it waits at another attempt's lock before it is sent back. */
  long waitMillis;

  LockRequest(RequestShard shard, NodeName from, Lock asked) {
    this.from = from;
    this.asked = asked;
    this.waitMillis = shard.settings().lockPollMillis();
    this.arrivalNanos = shard.time().machineNanos();
  }

  /** How much longer it may wait. */
  final long leftMillis(RequestShard shard) {
    return Math.max(1, waitMillis - shard.time().waitedMillis(arrivalNanos));
  }

  /** A try-lock waits less than a poll, and is not repeated. */
  final boolean isTry(RequestShard shard) {
    return waitMillis < shard.settings().lockPollMillis();
  }

  /** The attempt holds the lock, from now on or since an earlier request. */
  abstract void onLocked();

  abstract void refuse(Message why);

  /** Whether the key will be kept open, for a {@link Grant}. */
  boolean pinsKey() {
    return !asked.isForReplica();
  }

  /** Writes of the key are under way; returns whether the request has ended instead of waiting. */
  boolean yieldToWrites() {
    return false;
  }
}
