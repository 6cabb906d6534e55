/**
 * Transactions on keys of any slots: two-phase locking at quorums of replicas, and a redo record
 * that commits at a witness. The client's node runs the transaction ({@code execute}), the keys'
 * owners hold its locks ({@code lock}), and two other nodes witness its record ({@code commit}).
 * Every shard plays all three roles, through its {@code TransactionShard}; {@link
 * io.cartwheel.cluster.coordinate.transaction.Transactions} joins those of a node.
 *
 * <p>May import {@code read}, {@code write} and {@code operation}. The manual's page on the
 * transaction protocol gives the rules and their reasons.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction;

import org.jspecify.annotations.NullMarked;
