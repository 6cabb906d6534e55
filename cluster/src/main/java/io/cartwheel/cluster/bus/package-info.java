/**
 * What nodes tell each other for their clients: published messages, events of keys, and that what a
 * client has read is out of date. While no client uses any of it, nodes send only a few reports
 * when a link comes or goes.
 *
 * <p>Two subpackages carry the notices: {@code route} finds a way to each node, and {@code
 * delivery} sends along it, once and in order. Three use them, and do not know each other: {@code
 * order} (the messages and events of writes), {@code tracking} (client-side caching) and {@code
 * blocking} (blocked clients). This package joins them, and its {@code Inbox} takes what arrives.
 *
 * <p>May import {@code replica}, {@code request}, {@code shard} and the floors below. Start with
 * {@link io.cartwheel.cluster.bus.NodeBus}.
 */
package io.cartwheel.cluster.bus;
