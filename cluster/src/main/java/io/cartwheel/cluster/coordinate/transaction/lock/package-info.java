/**
 * The owners' side of transactions. {@link
 * io.cartwheel.cluster.coordinate.transaction.lock.LockManager} sets locks by wound-wait, and at a
 * key's coordinator a {@code Grant} serves its snapshot. A {@code ClaimRequest} validates an
 * optimistic read. {@code SliceMerger} stores committed rows and unlocks. {@code LockRecovery}
 * finds out whether anybody is still at work on a lock, and {@code Holders} breaks it if not.
 * {@code ReadGate} makes other nodes' reads wait. {@code ReservedKeys} holds writers off for a
 * client whose WATCH starves.
 *
 * <p>May import {@code read}, {@code write} and {@code operation}. Start with {@code LockManager}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.lock;

import org.jspecify.annotations.NullMarked;
