/**
 * Wires a gateway, which coordinates its clients' requests and stores nothing.
 *
 * <p>Must not import {@code member}. Start with {@code GatewayParts}, which lists what a gateway
 * answers.
 */
@NullMarked
package io.cartwheel.cluster.node.gateway;

import org.jspecify.annotations.NullMarked;
