/**
 * Runs transactions at their clients' node, the <em>executor</em>. The numbers are the steps on the
 * manual's page about the transaction protocol.
 *
 * <ul>
 *   <li>{@code schedule} forms batches (1), and repeats their attempts until one is decided.
 *   <li>{@code attempt} takes one attempt through all further steps.
 *   <li>{@code load} fetches, locks and validates keys (2, 5).
 *   <li>{@code workspace} holds the working copies of the keys (3).
 *   <li>{@code run} executes commands on those copies (4).
 *   <li>{@code prepare} decides what the commit record holds, and whether it may be sent (6).
 *   <li>{@code context} has what all of them share.
 * </ul>
 *
 * <p>May import {@code commit}, {@code lock}, {@code read} and {@code operation}. Start with {@code
 * attempt.BatchAttempt}.
 */
@NullMarked
package io.cartwheel.cluster.coordinate.transaction.execute;

import org.jspecify.annotations.NullMarked;
