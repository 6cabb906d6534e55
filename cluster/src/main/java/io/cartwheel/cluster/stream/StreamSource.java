package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.ring.NodeName;

/**
 * Where the rows of a stream come from.
 *
 * @param epoch of the partition's entry; the stream ends with it
 * @param isMove whether the node is giving the partition to this one
 */
public record StreamSource(NodeName node, int partition, long epoch, boolean isMove) {}
