/**
 * Forms batches, and retries them. {@code BatchScheduler} queues the transactions that share keys
 * for one {@code Batch}, which makes attempts until one is decided. {@code BatchSharing} joins
 * unrelated ones in a {@code SharedBatch}. Transactions that wait for a blocked key or hold a
 * reservation are kept here too.
 *
 * <p>May import {@code attempt}, {@code run}, {@code load} and {@code context}. Start with {@code
 * BatchScheduler}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import org.jspecify.annotations.NullMarked;
