/**
 * Carries notices to other nodes. Each travels in an {@code EventStream} from a shard to a node,
 * once and in order, or is followed by word of a gap.
 *
 * <p>Nodes say what they want to hear ({@code Interests}). Messages go only to nodes with
 * subscribers ({@code Broadcaster}), and subscribers that have missed some are closed ({@code
 * LocalSubscribers}). Gateways have no links to each other, so a member relays between them ({@code
 * RelaySender}, {@code GatewayRelay}, {@code RelayReceiver}). See the README of {@code bus}.
 *
 * <p>May import {@code route}. Start with {@link io.cartwheel.cluster.bus.delivery.EventStream}.
 */
package io.cartwheel.cluster.bus.delivery;
