package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.RequestId;
import org.jspecify.annotations.NullMarked;

/**
 * Names the messages of one result at the node that has taken over their publication.
 *
 * @see ClusterBus#awaitPublished
 */
@NullMarked
public record Receipt(NodeName publisher, RequestId ticket) {}
