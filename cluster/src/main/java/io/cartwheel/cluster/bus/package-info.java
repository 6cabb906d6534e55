/**
 * What nodes tell each other for their clients: published messages, events of keys, and that what a
 * client has read is out of date. While no client uses any of it, nodes send only a few reports
 * when a link comes or goes.
 *
 * <p>All of it travels in an {@code EventStream} from a shard to a node, once and in order, or is
 * followed by word of a gap. Nodes say what they want to hear ({@code Interests}). The events and
 * messages of writes leave in the order of each key's changes ({@code Publications}). The first
 * owner tells that a key has expired ({@code Expiries}). Every owner tells of the changes that it
 * stores ({@code TrackedKeys}), and who has asked ({@code TrackOperation}) makes one of them
 * ({@code Changes}), or of a whole burst ({@code ChangeBursts}). Clients that block are called by
 * the coordinator of their key ({@code BlockedClients}), one by one or in a {@code Wave}.
 *
 * <p>If a link is broken, another member forwards ({@code Routes}, {@code Router}). Messages go
 * only to nodes with subscribers ({@code Broadcaster}), and subscribers that have missed some are
 * closed ({@code LocalSubscribers}). See {@code docs/internals/message-delivery.md}.
 *
 * <p>May import {@code replica}, {@code request}, {@code shard} and the floors below. Start with
 * {@link io.cartwheel.cluster.bus.NodeBus}.
 */
package io.cartwheel.cluster.bus;
