package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.memory.OverdraftBudget;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.version.RequestId;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a place in line for each large record that a witness has had no memory for. Its executor
 * retries only now and then, so without a place it would starve behind a peer that sends one record
 * after another. On the shard's loop only.
 */
final class RecordQueue {
  /** A place is given up after so many pauses between retries, in case its executor is gone. */
  private static final int PATIENCE = 4;

  private final RequestShard shard;
  private final OverdraftBudget<RequestId> budget;
  private final Map<RequestId, Place> places = new HashMap<>();

  RecordQueue(RequestShard shard, OverdraftBudget<RequestId> budget) {
    this.shard = shard;
    this.budget = budget;
  }

  /** Takes the memory for a chunk; returns false if its record has to wait. */
  boolean tryAdmit(StoreRecord asked, OverdraftBudget<RequestId>.Account memory) {
    int bytes = asked.chunk().length;
    if (memory.take(bytes)) {
      remove(asked.attemptId());
      return true;
    }
    if (CommitRecord.isLarge(asked.count(), bytes)) {
      places
          .computeIfAbsent(asked.attemptId(), Place::new)
          .keepFor(PATIENCE * shard.settings().replicaTimeoutNanos(bytes));
    }
    return false;
  }

  void remove(RequestId attempt) {
    Place place = places.remove(attempt);
    if (place != null) {
      place.close();
    }
  }

  private final class Place extends Operation {
    private final RequestId attempt;
    private long dueNanos;

    Place(RequestId attempt) {
      super(RecordQueue.this.shard);
      this.attempt = attempt;
      budget.startWaiting(attempt);
    }

    void keepFor(long nanos) {
      dueNanos = shard.time().nanos() + nanos;
      setTimerAt(dueNanos);
    }

    @Override
    protected void onTimer() {
      if (shard.time().nanos() < dueNanos) {
        setTimerAt(dueNanos);
      } else {
        RecordQueue.this.remove(attempt);
      }
    }

    void close() {
      end();
      budget.stopWaiting(attempt);
    }
  }
}
