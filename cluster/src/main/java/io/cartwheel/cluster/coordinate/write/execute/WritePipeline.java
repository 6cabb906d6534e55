package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyQueues;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.ring.EntryId;
import java.util.ArrayList;
import java.util.List;

/**
 * The entrance for all writes that this shard coordinates. It admits them, and at the end of the
 * loop's turn begins a {@link WriteOperation} for each key, with all writes that wait for that key.
 * On the shard's loop only.
 */
public final class WritePipeline {
  private final RequestShard shard;
  private final KeyQueues<PendingWrite> queues;

  /** Writes that have arrived in this turn, and the first key of each. */
  private final List<PendingWrite> arrived = new ArrayList<>();

  private final List<EntryId> arrivedKeys = new ArrayList<>();

  public WritePipeline(RequestShard shard) {
    this.shard = shard;
    this.queues =
        new KeyQueues<>(shard.settings().limits().writesPerKey(), PendingWrite::joins, this::begin);
  }

  /** Coordinates a write, or ends it with the reason why this node cannot. */
  public void submit(PendingWrite write) {
    if (shard.rows().isStalled()) {
      write.refuse(shard, AttemptResult.refused(Outcome.STALLED));
    } else if (write.admit(shard)) {
      if (arrived.isEmpty()) {
        shard.loop().atTurnEnd(Phase.STAMP, this::beginArrived);
      }
      arrived.add(write);
      arrivedKeys.add(write.entries().get(0));
    }
  }

  /** In slices, so that the rows of each can be prefetched together. */
  private void beginArrived() {
    for (int from = 0; from < arrived.size(); ) {
      for (int to = shard.rows().expect(arrivedKeys, from); from < to; from++) {
        WriteOperation.enqueue(shard, queues, arrived.get(from));
      }
      queues.beginReady();
    }
    arrived.clear();
    arrivedKeys.clear();
  }

  private void begin(KeyQueues.Group<PendingWrite> group) {
    WriteOperation operation = new WriteOperation(shard, queues, group);
    AttemptResult refusal = operation.refusal(group.requests());
    if (refusal != null) {
      operation.refuseAll(refusal);
    } else if (group.requests().get(0).usesElements()) {
      new CollectionExecutor(shard, operation).start(operation.purpose());
    } else {
      new RowExecutor(shard, operation).start(operation.purpose());
    }
  }

  /** Keys with writes under way. */
  public int size() {
    return queues.size();
  }
}
