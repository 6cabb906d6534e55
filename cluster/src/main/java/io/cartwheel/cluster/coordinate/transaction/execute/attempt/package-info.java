/**
 * One attempt from its first fetch to its replies. A {@code BatchAttempt} locks and commits, and an
 * {@code UnlockedAttempt} only reads.
 *
 * <p>May import all its siblings but {@code schedule}. Start with {@code BatchAttempt}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import org.jspecify.annotations.NullMarked;
