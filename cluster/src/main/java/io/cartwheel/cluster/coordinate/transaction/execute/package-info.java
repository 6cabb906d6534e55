/**
 * Runs transactions at their clients' node, the <em>executor</em>. {@link
 * io.cartwheel.cluster.coordinate.transaction.execute.BatchScheduler} joins those that share keys
 * into a {@code Batch}, which makes a {@code BatchAttempt} until one commits. An attempt reads keys
 * where {@code KeySources} says, and its {@code WorkspaceLoader} fetches, locks and validates them.
 * Its members execute their commands through a {@code Run} on the attempt's {@code Workspace}.
 * {@code Lookahead} fetches the elements that many of those commands need together.
 *
 * <p>May import {@code commit} and {@code operation}. Start with {@code BatchAttempt}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute;

import org.jspecify.annotations.NullMarked;
