/**
 * What all steps of a transaction share: the transaction itself as a {@code BatchMember} of a
 * batch, the causes of an {@code Abort}, and the executor's memory and statistics.
 *
 * <p>May import none of its siblings. Start with {@code ExecutorShard}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute.context;

import org.jspecify.annotations.NullMarked;
