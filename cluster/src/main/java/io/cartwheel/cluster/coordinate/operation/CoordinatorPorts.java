package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.shard.LocalRows;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.DotAllocator;
import java.util.SplittableRandom;

/**
 * What a shard's coordinator works with.
 *
 * @param rows of this shard
 * @param elements its collections
 * @param freshness of this node's replicas
 * @param dots of the shard's dots
 * @param random the shard's own random stream
 * @param events takes those of the writes
 */
public record CoordinatorPorts(
    Shard shard,
    CoordinatorRole role,
    LocalRows rows,
    LocalElements elements,
    InSyncState freshness,
    DotAllocator dots,
    SplittableRandom random,
    RequestEvents events) {}
