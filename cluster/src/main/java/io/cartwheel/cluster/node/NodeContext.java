package io.cartwheel.cluster.node;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.request.Update;
import java.util.function.Consumer;

/**
 * What a node's parts are assembled from.
 *
 * @param decoder reads the front end's updates
 * @param onBroken as for the node, but silent once that has been closed
 */
public record NodeContext(
    NodeSettings settings,
    NodePorts ports,
    Update.Decoder decoder,
    MetricRegistry metrics,
    Consumer<Throwable> onBroken) {}
