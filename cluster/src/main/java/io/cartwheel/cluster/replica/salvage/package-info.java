/**
 * What a node does with its tables after the engine has been {@linkplain
 * io.cartwheel.storage.Salvage salvaged}: it rebuilds what is derived, gives up its votes, and
 * records what it has to fetch from the other owners. All of it runs before the node starts.
 *
 * <p>May import {@code replica.elements}, {@code replica.rows} and the floors below. Start with
 * {@link io.cartwheel.cluster.replica.salvage.SalvageRecovery}.
 */
package io.cartwheel.cluster.replica.salvage;
