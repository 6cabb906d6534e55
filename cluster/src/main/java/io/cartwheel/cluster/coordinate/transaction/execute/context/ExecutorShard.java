package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.bulk.BulkReader;
import io.cartwheel.cluster.coordinate.transaction.commit.DeliveredRecords;
import io.cartwheel.cluster.version.RequestId;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What the batches of one shard work with.
 *
 * @param ids never the same twice; they name the shard
 * @param workers run the commands that are too large for a turn of the loop
 * @param active the attempts that this shard is at work on, each with what a wound does to it
 */
public record ExecutorShard(
    RequestShard shard,
    Supplier<RequestId> ids,
    OwnReplica replica,
    BulkReader reader,
    Contention contention,
    OwnerPace pace,
    ExecutorMemory memory,
    Executor workers,
    Map<RequestId, Runnable> active,
    StrictAttempts strict,
    DeliveredRecords delivered) {}
