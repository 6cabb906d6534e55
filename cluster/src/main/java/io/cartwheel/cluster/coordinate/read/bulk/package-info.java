/**
 * Reading many small keys in one round trip, without locks.
 *
 * <p>{@link io.cartwheel.cluster.coordinate.read.bulk.BulkReader} collects the reads of one turn of
 * a loop. A {@code Round} sends each owner one message, and hedges. {@code KeyTally} decides whom
 * to ask about a key, and what their answers say together. {@link
 * io.cartwheel.cluster.coordinate.read.bulk.BulkReadService} answers at the owners.
 *
 * <p>This is only a fast path. It repairs nothing and gives no errors: unless a read quorum of
 * owners holds the same, the caller reads in its usual way.
 *
 * <p>May import {@code operation}. Start with {@code BulkReader}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.read.bulk;

import org.jspecify.annotations.NullMarked;
