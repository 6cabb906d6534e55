/**
 * Clients that block on a key. The key's coordinator keeps their lines, and calls them when the key
 * changes ({@code BlockedClients}), one by one or in a {@code Wave}. A wave asks the clients' nodes
 * ({@code RemotePlaces}), and begins their writes in the order in which the clients arrived ({@code
 * HeldPops}). See README.md.
 *
 * <p>May import {@code route}. Start with {@link io.cartwheel.cluster.bus.blocking.BlockedClients}.
 */
package io.cartwheel.cluster.bus.blocking;
