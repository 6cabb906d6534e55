package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.TransactionMessages.ForgetRecord;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells witnesses which records they may forget. A gateway sends that with its next record, so that
 * it costs neither a packet nor a write to the witness's log. On the shard's loop only.
 */
@NullMarked
public final class DeliveredRecords {
  private static final long MAX_WAIT_NANOS = 20_000_000;

  /** The wait is at most this part of the request timeout, after which a witness inquires. */
  private static final int WAITS_PER_TIMEOUT = 10;

  private final RequestShard shard;
  private final Map<NodeName, List<RequestId>> untold = new LinkedHashMap<>();

  /** Null while nothing is kept back. */
  private @Nullable Wait wait;

  private @Nullable DestinationSync sync;

  public DeliveredRecords(RequestShard shard) {
    this.shard = shard;
  }

  /**
   * All owners have the record's rows, or have been replaced.
   *
   * @param holders the witnesses, and the other nodes that have a copy of the record
   * @param move null unless the record must outlast the unsynced rows of its destinations
   * @param merges whose witnesses may have kept their locks
   */
  public void add(
      RequestId attempt,
      CommitRecord record,
      List<NodeName> holders,
      @Nullable DataMove move,
      WitnessMerges merges) {
    List<Owners> unsynced = move == null ? List.of() : move.remoteDestinations();
    if (unsynced.isEmpty()) {
      merges.onForgetting();
      forget(attempt, holders, record.isTiny() && !merges.keepsLocks());
      return;
    }
    if (sync == null || !sync.isCollecting()) {
      sync = new DestinationSync(shard);
    }
    sync.add(record, unsynced, () -> forget(attempt, holders, false));
  }

  private void forget(RequestId attempt, List<NodeName> holders, boolean mayWait) {
    for (NodeName holder : holders) {
      untold.computeIfAbsent(holder, any -> new ArrayList<>()).add(attempt);
    }
    // Other records may be waiting for the memory of a large one.
    if (!shard.role().savesPackets() || shard.isStopped() || !mayWait) {
      tell(holders);
    } else if (wait == null) {
      wait = new Wait();
      wait.start();
    }
  }

  /** Sends these witnesses what has been kept back for them. */
  public void tell(List<NodeName> witnesses) {
    for (NodeName witness : witnesses) {
      List<RequestId> attempts = untold.remove(witness);
      if (attempts != null) {
        attempts.forEach(
            attempt -> shard.calls().tell(witness, id -> new ForgetRecord(id, attempt)));
      }
    }
    if (wait != null && untold.isEmpty()) {
      wait.stop();
      wait = null;
    }
  }

  /** As an operation, it makes a clean stop wait until the messages have left. */
  private final class Wait extends Operation {
    Wait() {
      super(DeliveredRecords.this.shard);
    }

    void start() {
      setTimer(
          Math.min(MAX_WAIT_NANOS, shard.settings().requestTimeoutNanos() / WAITS_PER_TIMEOUT));
    }

    void stop() {
      end();
    }

    @Override
    protected void onTimer() {
      tell(List.copyOf(untold.keySet()));
    }
  }
}
