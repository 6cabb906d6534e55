/**
 * Commits transactions and delivers their rows. A {@code CommitRecord} has all new rows of a batch.
 * {@code RecordSender} sends it to the witnesses, and the batch commits when one {@code Witness}
 * has stored it. {@code RecordDelivery} brings the rows to their owners: at the executor, or at a
 * witness if the executor fails. A witness that is an owner need not wait for that: see {@code
 * WitnessMerges}.
 *
 * <p>May import {@code operation}. Start with {@code Witness}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.commit;

import org.jspecify.annotations.NullMarked;
