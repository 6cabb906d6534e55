/**
 * The keys that have siblings, indexed in memory so that they can be counted and listed without
 * reading rows. The index is built by the survey at the start, and follows every staged change.
 *
 * <p>May import {@code rows}. Start with {@link
 * io.cartwheel.cluster.replica.conflicts.ConflictIndex}.
 */
package io.cartwheel.cluster.replica.conflicts;
