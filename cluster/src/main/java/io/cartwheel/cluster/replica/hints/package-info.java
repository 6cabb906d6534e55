/**
 * Hints: which rows this node must deliver to which other nodes. They are committed with their
 * rows, and bounded by a {@code HintBudget}. The package {@code handoff} delivers them.
 *
 * <p>May import {@code rows}. Start with {@code Hints}.
 */
package io.cartwheel.cluster.replica.hints;
