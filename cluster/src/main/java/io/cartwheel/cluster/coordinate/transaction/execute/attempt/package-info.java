/**
 * One attempt from its first fetch to its replies. A {@code BatchAttempt} runs, locks and
 * validates, and its {@code AttemptCommit} commits and answers. An {@code UnlockedAttempt} only
 * reads.
 *
 * <p>May import all its siblings but {@code schedule}. Start with {@code AttemptState.Phase}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import org.jspecify.annotations.NullMarked;
