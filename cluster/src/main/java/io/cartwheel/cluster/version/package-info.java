/**
 * Versions: dots, contexts, siblings, rows, and the two ways to change a row. {@code stamp} gives a
 * new value a dot at its coordinator; {@code merge} joins two rows. Pure values and arithmetic; the
 * only state is a shard's supply of actors and the two clocks: the hybrid one, which orders events,
 * and the time of day, which decides expiry. Concurrent counters add up when they are read, by the
 * rule in {@code Count}.
 *
 * <p>May import {@code environment}. Start with {@link io.cartwheel.cluster.version.Row}, then
 * {@link io.cartwheel.cluster.version.DotAllocator}.
 */
package io.cartwheel.cluster.version;
